// The two transforms for which Debezium runs a script. Here it is an expression: see expression.ts.
import {
  ConfigException,
  DataError,
  defineTransform,
  setting,
  validRegex,
  wholeMatch,
} from '@samsa/connect'
import type { ConfigOf, ConnectRecord, Transform, Value } from '@samsa/connect'
import { messageOf, unlessThrown } from '@samsa/stdx'
import { parsedBy } from '../settings.ts'
import { parseExpression } from './expression.ts'
import type { Expression } from './expression.ts'

const settings = {
  language: setting.choice(['jsr223.groovy', 'jsr223.graal.js'], {
    default: 'jsr223.groovy',
    doc: 'The language of whose expressions a subset is interpreted.',
  }),
  'topic.regex': setting.string({
    default: '',
    valid: validRegex,
    doc: 'The topics whose records are evaluated. Others pass. Empty means all.',
  }),
  'null.handling.mode': setting.choice(['keep', 'drop', 'evaluate'], {
    default: 'keep',
    doc: 'What happens to tombstones.',
  }),
}

/** A validator sees only its own key, so it accepts both languages. */
const inEitherLanguage = parsedBy(
  'an expression of the supported subset',
  (text) => unlessThrown(() => parseExpression(text, false)) ?? parseExpression(text, true),
)

function scripted(
  config: ConfigOf<typeof settings>,
  [key, source]: [string, string],
  apply: <R extends ConnectRecord>(record: R, result: Value) => R | null,
): Transform {
  let evaluate: Expression
  try {
    evaluate = parseExpression(source, config.language === 'jsr223.groovy')
  } catch (error) {
    throw new ConfigException(`${key} is not supported in ${config.language}: ${messageOf(error)}`)
  }
  const [topics, mode] = [wholeMatch(config['topic.regex'] || '.*'), config['null.handling.mode']]
  return (record) => {
    if (!topics.test(record.topic)) return record
    if (record.value === null && mode !== 'evaluate') return mode === 'keep' ? record : null
    try {
      return apply(record, evaluate(record) ?? null)
    } catch (cause) {
      if (!(cause instanceof DataError)) throw cause
      throw new DataError(`${key} fails on a record of ${record.topic}: ${cause.message}`, {
        cause,
      })
    }
  }
}

/** Chooses the topic of a record by an expression on its content. */
export const contentBasedRouter = defineTransform({
  className: 'io.debezium.transforms.ContentBasedRouter',
  needsOwnThread: true,
  settings: {
    'topic.expression': setting.string({
      valid: inEitherLanguage,
      doc: "The new topic, or null to keep it, from `key`, `value`, `header` and `topic`: `value.op == 'u' ? 'updates' : null`.",
    }),
    ...settings,
  },
  create: (config) =>
    scripted(config, ['topic.expression', config['topic.expression']], (record, topic) => {
      if (topic === null) return record
      if (typeof topic !== 'string') throw new DataError('The result is neither a string nor null')
      return { ...record, topic }
    }),
})

/**
 * Keeps the records for which an expression is true. Debezium's name is an alias, so that the short
 * name `Filter` still means Apache Kafka's transform.
 */
export const conditionFilter = defineTransform({
  className: 'samsa.connect.cdc.ConditionFilter',
  aliases: ['io.debezium.transforms.Filter'],
  needsOwnThread: true,
  settings: {
    condition: setting.string({
      valid: inEitherLanguage,
      doc: "True for the records to keep, from `key`, `value`, `header` and `topic`: `value.op == 'u' && value.after.total > 100`.",
    }),
    ...settings,
  },
  create: (config) =>
    scripted(config, ['condition', config.condition], (record, isKept) => {
      if (typeof isKept !== 'boolean') throw new DataError('The result is not a boolean')
      return isKept ? record : null
    }),
})
