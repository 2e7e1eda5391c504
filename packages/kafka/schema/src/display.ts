// Values as the tools show them. `valueOfJson` takes the same forms.
import { checkPayloadSize, checkPrintedSize, DISPLAY_LIMITS } from '@samsa/values'
import { valueMapper } from '@samsa/values/types'
import { compileDecoder, recordNameOfPayload } from './codec/codec.ts'
import type { Decoder, DecoderOptions } from './codec/codec.ts'
import type { Schema } from './schema.ts'
import { dataTypeOrAny, toLogicalText } from './types/index.ts'

/** Returns what gives times as ISO 8601 and decimals as digits, if the schema needs that. */
export function displayMapper(
  schema: Schema,
  message?: string,
): ((value: unknown) => unknown) | undefined {
  return valueMapper(dataTypeOrAny(schema, message), (type) =>
    type.type === 'float32' && schema.type !== 'JSON' ? shortestFloat : toLogicalText(type),
  )
}

/**
 * `compileDecoder` for values that are printed. Beyond `DISPLAY_LIMITS` it throws an error that
 * `DecodeLimitError.in` recognises.
 */
export function compileDisplayDecoder(writer: Schema, options: DecoderOptions = {}): Decoder {
  const decode = compileDecoder(writer, {
    ...options,
    jsonForms: true,
    maxElements: DISPLAY_LIMITS.elements,
  })
  const mappers = new Map<string | undefined, ReturnType<typeof displayMapper>>()
  return (bytes, start, indexes) => {
    checkPayloadSize(bytes)
    const value = decode(bytes, start, indexes)
    checkPrintedSize(value)
    const name = recordNameOfPayload(writer, indexes ?? bytes.subarray(start))
    if (!mappers.has(name)) mappers.set(name, displayMapper(writer, name))
    return mappers.get(name)?.(value) ?? value
  }
}

/** 0.1, and not 0.10000000149011612. Both are written as the same float. */
function shortestFloat(value: unknown): unknown {
  if (typeof value !== 'number') return value
  for (let digits = 6; digits <= 9 && value !== 0; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return short
  }
  return value
}
