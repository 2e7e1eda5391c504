import { DataError, defineTransform, setting, validRegex, wholeMatch } from '@samsa/connect'
import type { ConfigOf, Transform } from '@samsa/connect'
import { parsedBy } from '../settings.ts'
import { parseExpression } from './expression.ts'

const settings = {
  'topic.expression': setting.string({
    valid: parsedBy('an expression without calls', parseExpression),
    doc: "The new topic, or null to keep it, from `key`, `value`, `header` and `topic`: `value.op == 'u' ? 'updates' : null`.",
  }),
  language: setting.choice(['jsr223.groovy', 'jsr223.graal.js'], {
    default: 'jsr223.groovy',
    doc: 'Both select the same subset.',
  }),
  'topic.regex': setting.string({
    default: '',
    valid: validRegex,
    doc: 'The topics to route. Empty means all.',
  }),
  'null.handling.mode': setting.choice(['keep', 'drop', 'evaluate'], {
    default: 'keep',
    doc: 'What happens to tombstones.',
  }),
}

function create(config: ConfigOf<typeof settings>): Transform {
  const topicOf = parseExpression(config['topic.expression'])
  const [topics, mode] = [wholeMatch(config['topic.regex'] || '.*'), config['null.handling.mode']]
  return (record) => {
    if (!topics.test(record.topic)) return record
    if (record.value === null && mode !== 'evaluate') return mode === 'keep' ? record : null
    const topic = topicOf(record) ?? record.topic
    if (typeof topic !== 'string')
      throw new DataError('The result of topic.expression is neither a string nor null')
    return { ...record, topic }
  }
}

/** Chooses the topic of a record by an expression on its content. */
export const contentBasedRouter = defineTransform({
  className: 'io.debezium.transforms.ContentBasedRouter',
  settings,
  create,
})
