import { ConfigException } from '@samsa/config/value'
import { messageOf } from '@samsa/stdx'
import { findMisreading, simpleDateFormat } from '@samsa/values/date-patterns'
import type { SimpleDateFormat } from '@samsa/values/date-patterns'
import { LossError } from '../data/errors.ts'

interface ParseOptions {
  /** Throws DataError for a string that would be read as another time. */
  readonly isStrict?: boolean
  /** Lets a strict parser drop the digits below a millisecond. */
  readonly rounds?: boolean
}

/**
 * A pattern of Java's SimpleDateFormat, in UTC and with English names. Times are milliseconds since
 * 1970. Unlike in Java, `ss.S` is a decimal fraction with any number of digits.
 */
export interface DatePattern {
  /** Formats milliseconds since 1970, in UTC. */
  format(ms: number | bigint): string
  /**
   * As lenient as Java: fields carry over, and text after the last one is ignored. Returns
   * undefined if the text does not match. A year of two digits lies within 80 years before and 20
   * after `nowMs`.
   */
  parse(text: string, nowMs?: number, options?: ParseOptions): number | undefined
}

/** Compiles a pattern such as `yyyy-MM-dd'T'HH:mm`. Throws ConfigException. */
export function datePattern(pattern: string): DatePattern {
  const compiled = compile(pattern)
  return {
    format: (ms) => compiled.format(ms),
    parse(text, nowMs = 0, { isStrict = false, rounds = false } = {}) {
      const reading = compiled.parse(text, nowMs)
      if (reading === undefined || !isStrict) return reading?.ms
      if (reading.isRounded && !rounds)
        throw new LossError(
          `The time "${text}" has digits below a millisecond: keep the string, or set rounding.enabled=true`,
        )
      const misreading = findMisreading(text, reading)
      if (misreading === undefined) return reading.ms
      throw new LossError(`${misreading.problem}: ${misreading.advice}`)
    },
  }
}

function compile(pattern: string): SimpleDateFormat {
  try {
    return simpleDateFormat(pattern, { hasFractions: true })
  } catch (error) {
    throw new ConfigException(`The date pattern ${pattern} is invalid: ${messageOf(error)}`)
  }
}
