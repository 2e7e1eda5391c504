import { javaDouble } from '@samsa/values/decimal'

/** Spells a floating-point number as Java 25 does: `3.0`, `0.1`, `1.0E10`. */
export function floatText(type: 'float32' | 'float64', value: number): string {
  return javaDouble(type === 'float32' ? shortestFloat(Math.fround(value)) : value)
}

/** The number with the fewest digits that rounds to this float32. */
function shortestFloat(value: number): number {
  if (value === 0) return value
  for (let digits = 2; digits <= 9; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return short
  }
  return value
}
