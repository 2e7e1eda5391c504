import { wholeMatch } from '@samsa/values/regex'
import { setting } from '../api/settings.ts'
import { defineTransform } from '../api/transform.ts'
import { DataError } from '../data/errors.ts'
import { datePattern } from '../text/date-pattern.ts'
import { firstReplacer, validRegex } from '../text/regex.ts'
import { PACKAGE } from './plugin.ts'

export const filter = defineTransform({
  className: `${PACKAGE}.Filter`,
  settings: {},
  create: () => () => null,
})

export const regexRouter = defineTransform({
  className: `${PACKAGE}.RegexRouter`,
  settings: {
    regex: setting.string({
      doc: 'A topic is renamed if its whole name matches this.',
      importance: 'HIGH',
      valid: validRegex,
    }),
    replacement: setting.string({
      doc: 'The new name, with `$1` or `${name}` for groups.',
      importance: 'HIGH',
    }),
  },
  create({ regex, replacement }) {
    const [whole, rename] = [wholeMatch(regex), firstReplacer(regex, replacement)]
    let last: { from: string; to: string } | undefined
    return (record) => {
      const from = record.topic
      if (last?.from !== from) last = { from, to: whole.test(from) ? rename(from) : from }
      return last.to === from ? record : { ...record, topic: last.to }
    }
  },
})

export const timestampRouter = defineTransform({
  className: `${PACKAGE}.TimestampRouter`,
  settings: {
    'topic.format': setting.string({
      default: '${topic}-${timestamp}',
      doc: 'The new name, with `${topic}` and `${timestamp}`.',
      importance: 'HIGH',
    }),
    'timestamp.format': setting.string({
      default: 'yyyyMMdd',
      doc: "A pattern of Java's SimpleDateFormat, in UTC.",
      importance: 'HIGH',
    }),
  },
  create(config) {
    const pattern = datePattern(config['timestamp.format'])
    return (record) => {
      const { topic, timestamp } = record
      if (timestamp === undefined)
        throw new DataError(`Timestamp missing on record of topic ${topic}`)
      const routed = config['topic.format']
        .replaceAll('${topic}', () => topic)
        .replaceAll('${timestamp}', () => pattern.format(timestamp))
      return { ...record, topic: routed }
    }
  },
})
