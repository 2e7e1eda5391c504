// A decimal is a string such as '-12.30', since a number would round it. On the wire it is an
// integer in two's complement, and a scale.
import { DecodeLimitError } from '@samsa/values'
import { Decimal, fromTwosComplement } from '@samsa/values/decimal'
import { expected, failOverLimit } from '@samsa/values/errors'

/** The time to print an integer grows faster than its length. PostgreSQL's largest numeric fits. */
const MAX_DECIMAL_BYTES = 64 * 1024

export function parseDecimal(value: unknown): Decimal {
  const decimal = typeof value === 'string' ? Decimal.tryParse(value) : undefined
  return decimal ?? expected("a decimal as a string such as '12.30'", value)
}

export function formatDecimal(bytes: Buffer, scale: number): string {
  if (bytes.length > MAX_DECIMAL_BYTES)
    failOverLimit(new DecodeLimitError(MAX_DECIMAL_BYTES, 'bytes for a decimal'))
  const unscaled = fromTwosComplement(bytes)
  // Only an exponent keeps a negative scale when the value is written again.
  return scale < 0 ? `${unscaled}e${-scale}` : new Decimal(unscaled, scale).toString()
}

/** The unscaled integer of a decimal with this precision and scale. It never rounds. */
export function toUnscaled(value: unknown, precision: number, scale: number): bigint {
  const given = parseDecimal(value)
  const fitted = given.tryFit({ precision, scale })
  if (fitted !== undefined) return fitted.unscaled
  return given.fitsScale(scale)
    ? expected(`at most ${precision - scale} digits before the point`, value)
    : expected(`at most ${scale} digits after the point`, value)
}
