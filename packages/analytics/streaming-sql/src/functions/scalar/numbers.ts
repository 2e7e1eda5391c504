import { Decimal } from '@samsa/values/decimal'
import { NULL } from '../../types/sql-type.ts'
import { toLong } from '../../types/value.ts'
import type { Long, Value } from '../../types/value.ts'
import type { Implementation, ScalarFunction, Specialized } from '../definition.ts'
import { extreme } from './order.ts'
import { byType, checked, choice, scalar } from './scalar.ts'

const MAX_LONG = 2n ** 63n - 1n
const toRadians = (degrees: number): number => degrees * (Math.PI / 180)
const same = (value: Value): Value => value

function ofDouble(name: string, description: string, apply: (x: number) => number): ScalarFunction {
  return scalar(name, description, { '(x DOUBLE) -> DOUBLE': apply })
}

/** The result has the precision and scale of the first argument. */
function keepingType(apply: Implementation): Specialized {
  return { bind: ({ types: [type = NULL] }) => ({ type, apply }) }
}

/** Rounds to some decimal places. */
type Rounding = (value: Decimal, places: number) => Decimal

const down: Rounding = (value, places) => value.rescale(places, 'down')
const floor: Rounding = (value, places) => value.rescale(places, 'floor')
const ceiling: Rounding = (value, places) => value.rescale(places, 'ceiling')
const nearest: Rounding = (value, places) =>
  value.rescale(places, value.sign > 0 ? 'half-up' : 'half-down')

/** Sets the digits after some decimal places to zero. The scale stays. */
function roundAt(value: Decimal, places: number, rounding: Rounding): Decimal {
  return places >= value.scale ? value : rounding(value, places).rescale(value.scale)
}

/** Java's conversion: NaN is 0, and what is too large becomes the nearest BIGINT. */
function wholeToLong(whole: number): Long {
  if (Number.isSafeInteger(whole) || Number.isNaN(whole)) return whole || 0
  if (Math.abs(whole) < 2 ** 63) return BigInt(whole)
  return whole > 0 ? MAX_LONG : -MAX_LONG - 1n
}

function toBound(toWhole: (x: number) => number, rounding: Rounding): ScalarFunction['signatures'] {
  return {
    '(x INT) -> INT': same,
    '(x BIGINT) -> BIGINT': same,
    '(x DECIMAL) -> DECIMAL': keepingType((x: Decimal) => roundAt(x, 0, rounding)),
    '(x DOUBLE) -> DOUBLE': toWhole,
  }
}

function toPlaces(
  toWhole: (x: number) => number,
  rounding: Rounding,
): ScalarFunction['signatures'] {
  return {
    '(x BIGINT) -> BIGINT': same,
    '(x DECIMAL) -> DECIMAL': {
      bind: ({ types: [type] }) => ({
        type: {
          kind: 'DECIMAL',
          precision: type?.kind === 'DECIMAL' ? Math.max(type.precision - type.scale, 1) : 1,
          scale: 0,
        },
        apply: (x: Decimal) => rounding(x, 0),
      }),
    },
    '(x DOUBLE) -> BIGINT': (x: number) => wholeToLong(toWhole(x)),
    '(x DECIMAL, places INT) -> DECIMAL': keepingType((x: Decimal, places: number) =>
      roundAt(x, places, rounding),
    ),
    // The digits that are printed count, so 1.005 is rounded to 1.01.
    '(x DOUBLE, places INT) -> DOUBLE': (x: number, places: number) =>
      roundAt(Decimal.of(x), places, rounding).toNumber(),
  }
}

function extremeArgument(sign: 1 | -1): ScalarFunction['signatures'] {
  return {
    '(first T?, ...others T?) -> T': byType((type) => {
      const find = extreme(type, sign)
      return (...values: Value[]) => find(values)
    }),
  }
}

const [KM, MILES] = [6371, 3959]
// oxfmt-ignore
const radiusIn = choice('unit', {
  KM, KILOMETER: KM, KILOMETERS: KM, KILOMETRE: KM, KILOMETRES: KM, MI: MILES, MILE: MILES, MILES,
})
const earthRadius = (unit: string | null = null): number => radiusIn(unit?.trim() || 'KM')

/** The haversine formula. */
function distance(lat1: number, lon1: number, lat2: number, lon2: number, unit?: string): number {
  if (Math.max(Math.abs(lat1), Math.abs(lat2)) > 90)
    throw new RangeError('A latitude must be between -90 and 90.')
  if (Math.max(Math.abs(lon1), Math.abs(lon2)) > 180)
    throw new RangeError('A longitude must be between -180 and 180.')
  const haversine = (degrees: number): number => Math.sin(toRadians(degrees) / 2) ** 2
  const across = haversine(lon2 - lon1) * Math.cos(toRadians(lat1)) * Math.cos(toRadians(lat2))
  return 2 * Math.asin(Math.sqrt(haversine(lat2 - lat1) + across)) * earthRadius(unit)
}

export const NUMBER_FUNCTIONS: readonly ScalarFunction[] = [
  scalar('ABS', 'The number without its sign.', {
    '(x INT) -> INT': (x: number) => Math.abs(x) | 0,
    '(x BIGINT) -> BIGINT': (x: Long) =>
      typeof x === 'number' ? Math.abs(x) : toLong(x < 0n ? -x : x),
    '(x DECIMAL) -> DECIMAL': keepingType((x: Decimal) => x.abs()),
    '(x DOUBLE) -> DOUBLE': Math.abs,
  }),
  scalar('SIGN', '-1 for a negative number, 1 for a positive one, and otherwise 0.', {
    '(x DOUBLE) -> INT': (x: number) => Math.sign(x) | 0,
  }),
  scalar('CEIL', 'Rounds up to a whole number.', toBound(Math.ceil, ceiling)),
  scalar('FLOOR', 'Rounds down to a whole number.', toBound(Math.floor, floor)),
  scalar(
    'ROUND',
    'Rounds to a whole number or to some decimal places, which may be negative. A half goes up: -1.5 becomes -1.',
    toPlaces(Math.round, nearest),
  ),
  scalar(
    'TRUNC',
    'Drops the fraction, or the digits after some decimal places, which may be negative.',
    toPlaces(Math.trunc, down),
  ),
  scalar('GREATEST', 'The largest argument that is not NULL.', extremeArgument(1)),
  scalar('LEAST', 'The smallest argument that is not NULL.', extremeArgument(-1)),
  ofDouble('EXP', 'e to the power of x.', Math.exp),
  ofDouble('LN', 'The natural logarithm.', Math.log),
  scalar('LOG', 'The logarithm to a base, which is e by default.', {
    '(x DOUBLE) -> DOUBLE': Math.log,
    '(base DOUBLE, x DOUBLE) -> DOUBLE': (base: number, x: number) =>
      base <= 0 || base === 1 ? NaN : Math.log(x) / Math.log(base),
  }),
  scalar('POWER', 'The base to the power of the exponent.', {
    '(base DOUBLE, exponent DOUBLE) -> DOUBLE': Math.pow,
  }),
  ofDouble('SQRT', 'The square root.', Math.sqrt),
  ofDouble('CBRT', 'The cube root.', Math.cbrt),
  scalar('PI', 'The number π.', { '() -> DOUBLE': () => Math.PI }),
  ofDouble('DEGREES', 'Converts radians to degrees.', (x) => x * (180 / Math.PI)),
  ofDouble('RADIANS', 'Converts degrees to radians.', toRadians),
  ofDouble('SIN', 'The sine of an angle in radians.', Math.sin),
  ofDouble('COS', 'The cosine of an angle in radians.', Math.cos),
  ofDouble('TAN', 'The tangent of an angle in radians.', Math.tan),
  ofDouble('COT', 'The cotangent of an angle in radians.', (x) => 1 / Math.tan(x)),
  ofDouble('ASIN', 'The angle in radians whose sine is x.', Math.asin),
  ofDouble('ACOS', 'The angle in radians whose cosine is x.', Math.acos),
  ofDouble('ATAN', 'The angle in radians whose tangent is x.', Math.atan),
  scalar('ATAN2', 'The angle in radians between the x axis and the point (x, y).', {
    '(y DOUBLE, x DOUBLE) -> DOUBLE': Math.atan2,
  }),
  ofDouble('SINH', 'The hyperbolic sine.', Math.sinh),
  ofDouble('COSH', 'The hyperbolic cosine.', Math.cosh),
  ofDouble('TANH', 'The hyperbolic tangent.', Math.tanh),
  scalar(
    'GEO_DISTANCE',
    "The distance on the earth's surface between two points in degrees. The unit is 'KM' (the default) or 'MILES'.",
    {
      '(lat1 DOUBLE, lon1 DOUBLE, lat2 DOUBLE, lon2 DOUBLE) -> DOUBLE': distance,
      '(lat1 DOUBLE, lon1 DOUBLE, lat2 DOUBLE, lon2 DOUBLE, unit STRING?) -> DOUBLE': checked(
        { 4: earthRadius },
        distance,
      ),
    },
  ),
]
