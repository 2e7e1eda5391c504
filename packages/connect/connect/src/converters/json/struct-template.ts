import { JsonOutput, quoteAsJackson } from '@samsa/values/json'
import type { Value } from '../../data/value.ts'

const MAX_SAMPLE_LENGTH = 256

export interface JsonField {
  readonly name: string
  readonly write: (out: JsonOutput, value: Value) => void
}

/**
 * The JSON of an earlier struct. Many fields keep their value from record to record, such as most of
 * the `source` of a change event. They are copied from here in one piece with the names around them.
 */
export interface StructTemplate {
  readonly json: DataView
  /** For each field, the value that `json` has. Undefined where it has only the name. */
  readonly values: readonly (Value | undefined)[]
  /** Where each value starts and ends in `json`. */
  readonly starts: readonly number[]
  readonly ends: readonly number[]
}

/** Whether `===` proves the same JSON. An object can change, and 0 equals -0. */
function isComparable(value: Value | undefined): boolean {
  if (typeof value === 'string') return value.length <= MAX_SAMPLE_LENGTH
  return value === null || (typeof value !== 'object' && value !== 0)
}

/** `sample` has the values of a struct that was written without an error, or none. */
export function buildTemplate(
  fields: readonly JsonField[],
  sample: readonly Value[],
): StructTemplate {
  const values = fields.map((_, index) => (isComparable(sample[index]) ? sample[index] : undefined))
  const starts: number[] = []
  const ends: number[] = []
  const out = new JsonOutput(quoteAsJackson)
  out.ascii('{')
  for (const [index, { name, write }] of fields.entries()) {
    if (index > 0) out.ascii(',')
    out.string(name)
    out.ascii(':')
    starts.push(out.length)
    const value = values[index]
    if (value !== undefined) write(out, value)
    ends.push(out.length)
  }
  out.ascii('}')
  return { json: new DataView(new Uint8Array(out.view()).buffer), values, starts, ends }
}
