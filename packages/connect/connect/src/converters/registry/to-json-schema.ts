// Connect's values for JSON Schema, as Confluent's JsonSchemaConverter writes them.
import { jsonSchemaText } from '@samsa/schema/types'
import { asBuffer } from '@samsa/stdx'
import { Decimal } from '@samsa/values/decimal'
import { reviveNumbers } from '@samsa/values'
import { logicalNames } from '../../data/schema.ts'
import type { Schema } from '../../data/schema.ts'
import { floatText } from '../../text/float-text.ts'
import { toJsonText } from '../json/writer.ts'
import { exactNumber, plainDefaults, plainWriter } from './mapping.ts'
import type { Outgoing, ToPlain } from './mapping.ts'

export interface JsonSchemaOptions {
  readonly numericDecimals: boolean
  /** Whether objects allow properties that they do not list. */
  readonly open: boolean
}

export function jsonSchemaMapping(
  root: Schema | null,
  { numericDecimals, open }: JsonSchemaOptions,
  useDefaults: boolean,
): Outgoing {
  if (root === null)
    return { text: '{}', toPlain: (value) => parseExactly(toJsonText(null, value), exactNumber) }
  const isNumeric = (schema: Schema): boolean =>
    numericDecimals && schema.name === logicalNames.decimal
  const adapt = (schema: Schema, usual: ToPlain): ToPlain => {
    if (isNumeric(schema)) return (value) => exactNumber(value as Decimal)
    if (schema.type === 'float32')
      return (value) => toJsonFloat(Number(floatText('float32', value as number)))
    if (schema.type === 'float64') return (value) => toJsonFloat(value as number)
    return schema.type === 'bytes'
      ? (value) => asBuffer(usual(value) as Uint8Array).toString('base64')
      : usual
  }
  const writerOf = (schema: Schema): ToPlain => plainWriter(schema, { useDefaults, adapt })
  const text = jsonSchemaText(root, { numericDecimals, open, defaultOf: plainDefaults(writerOf) })
  return { text, toPlain: writerOf(root) }
}

/** `JSON.stringify` would write NaN and the infinities as null, and drop the sign of zero. */
function toJsonFloat(number: number): unknown {
  if (Object.is(number, -0)) return exactNumber('-0.0')
  return Number.isFinite(number) ? number : String(number)
}

/** `JSON.parse`, except that a number whose text a double would change is passed to `keep`. */
export function parseExactly(text: string, keep = (number: Decimal): unknown => number): unknown {
  return reviveNumbers(text, (source, value) =>
    value !== 0 && String(value) !== source ? keep(Decimal.parse(source)) : value,
  )
}
