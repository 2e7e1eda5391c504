// Checks the records of a batch against the rules of their topic. Both the event loop and the
// workers use it.
import type { ValidationRule } from '@samsa/config'
import { readFramingAt } from '@samsa/protocol'
import type { ProduceRecordError, RecordCursor, SchemaId } from '@samsa/protocol'

/** What the registry has for an id. */
export interface RegistrySchema {
  /** Empty if the id does not exist, or if all its versions are deleted. */
  readonly subjects: ReadonlySet<string>
  /**
   * A list of `SchemaText` as JSON, which is also the key of compiled schemas. Each follows its
   * references, and the last is the id's own.
   */
  readonly texts: string
  /**
   * Whether it was fetched for this batch. A cached schema may have been added to a subject since,
   * so only a fresh one rejects a record for that.
   */
  readonly isFresh?: boolean
}

export interface SchemaText {
  readonly type: 'AVRO' | 'JSON' | 'PROTOBUF'
  readonly text: string
  /** `index` is a position in the list. */
  readonly references: readonly { readonly name: string; readonly index: number }[]
}

export interface BatchRules {
  readonly topic: string
  readonly rules: readonly ValidationRule[]
}

export type Verdict =
  | { readonly is: 'valid' }
  | {
      readonly is: 'invalid'
      readonly message: string
      readonly recordErrors: readonly ProduceRecordError[]
    }
  /** These schemas must be fetched first. */
  | { readonly is: 'incomplete'; readonly missing: readonly SchemaId[] }
  | { readonly is: 'undecided'; readonly message: string }

/** A key or value, as a `Decoder` takes it. */
export interface Payload {
  readonly bytes: Buffer
  readonly start: number
  readonly indexes: Buffer | undefined
}

/**
 * The part of a check that needs the parsed schema. It finds the record name only for the
 * strategies that use it.
 */
export type DeepCheck = (
  schema: RegistrySchema,
  rule: ValidationRule,
  payload: Payload,
) => { readonly problem?: string; readonly recordName?: string }

const MAX_ERRORS = 100
const MAX_MISSING = 64
const MAX_MESSAGE_LENGTH = 1000

export function needsDeepCheck({ level, strategy }: ValidationRule): boolean {
  return level === 'payload' || strategy !== 'topic'
}

/** Null keys and values are valid, so that tombstones can be written. */
export function checkBatch(
  cursor: RecordCursor,
  { topic, rules }: BatchRules,
  schemaOf: (id: SchemaId) => RegistrySchema | undefined,
  deepCheck?: DeepCheck,
): Verdict {
  const subjects = { key: `${topic}-key`, value: `${topic}-value` }
  const recordErrors: ProduceRecordError[] = []
  const missing = new Set<SchemaId>()

  function findProblem(rule: ValidationRule): string | undefined {
    const { part } = rule
    if ((part === 'key' ? cursor.keyLength : cursor.valueLength) < 0) return undefined
    const framing = readFramingAt(cursor, part)
    if (framing?.id === undefined) return framing?.message ?? `The ${part} has no schema id`
    const { id, start, indexes } = framing
    const schema = schemaOf(id)
    if (schema === undefined) return void missing.add(id)
    if (schema.subjects.size === 0)
      return `The ${part} has the schema ${id}, which the registry does not have`
    let subject = subjects[part]
    const checksPayload = deepCheck !== undefined && needsDeepCheck(rule)
    const mustCheckPayload =
      checksPayload && (rule.strategy !== 'topic' || schema.subjects.has(subject))
    if (mustCheckPayload) {
      const bytes = cursor[part]()!
      const { problem, recordName } = deepCheck(schema, rule, { bytes, start, indexes })
      if (problem !== undefined) return `The ${part} does not match the schema ${id}: ${problem}`
      if (recordName !== undefined)
        subject = rule.strategy === 'record' ? recordName : `${topic}-${recordName}`
    }
    if (schema.subjects.has(subject)) return undefined
    return schema.isFresh === true
      ? `The ${part} has the schema ${id}, which is no version of the subject ${subject}`
      : void missing.add(id)
  }

  while (recordErrors.length < MAX_ERRORS && missing.size < MAX_MISSING && cursor.next()) {
    let message: string | undefined
    for (const rule of rules) message ??= findProblem(rule)
    if (message !== undefined)
      recordErrors.push({
        batchIndex: cursor.read - 1,
        message: message.slice(0, MAX_MESSAGE_LENGTH),
      })
  }
  const message = cursor.error ?? recordErrors[0]?.message
  if (typeof message === 'string') return { is: 'invalid', message, recordErrors }
  return missing.size === 0 ? { is: 'valid' } : { is: 'incomplete', missing: [...missing] }
}
