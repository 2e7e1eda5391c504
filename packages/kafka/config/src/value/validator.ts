import { javaDouble } from '@samsa/values/decimal'
import { ConfigException, invalidValue } from './config-exception.ts'
import { shown } from './value.ts'
import type { ParsedValue } from './value.ts'

/**
 * Checks a parsed value, and throws a ConfigException with Kafka's message if it is not valid.
 * `text` describes the allowed values as Kafka's documentation does.
 */
export interface Validator {
  readonly text: string
  check(name: string, parsed: ParsedValue): void
  /** Kafka's ValidList removes duplicates before the check. */
  readonly dropsDuplicates?: boolean
}

/** Removes the duplicates of a list if its validator asks for that. */
export function withoutDuplicates(parsed: ParsedValue, valid: Validator | undefined): ParsedValue {
  if (valid?.dropsDuplicates !== true || !Array.isArray(parsed.value)) return parsed
  const value = [...new Set<string>(parsed.value)]
  return { value, text: value.join(',') }
}

/** A bound in Java's text form: 1 is `1`, 0.5 is `0.5`. */
function bound(value: number): string {
  return Number.isInteger(value) ? String(value) : javaDouble(value)
}

export function atLeast(min: number): Validator {
  return {
    text: `[${bound(min)},...]`,
    check(name, parsed) {
      if (parsed.value === null) throw invalidValue(name, null, 'Value must be non-null')
      if (Number(parsed.value) < min)
        throw invalidValue(name, parsed.text, `Value must be at least ${bound(min)}`)
    },
  }
}

export function between(min: number, max: number): Validator {
  const low = atLeast(min)
  return {
    text: `[${bound(min)},...,${bound(max)}]`,
    check(name, parsed) {
      low.check(name, parsed)
      if (Number(parsed.value) > max)
        throw invalidValue(name, parsed.text, `Value must be no more than ${bound(max)}`)
    },
  }
}

/** Compression levels of gzip: a range, or the library's own default. */
export function betweenOr(min: number, max: number, other: number): Validator {
  return {
    text: `[${min},...,${max}] or ${other}`,
    check(name, parsed) {
      const level = Number(parsed.value)
      const isOutOfRange = level > max || (level < min && level !== other)
      if (isOutOfRange) {
        throw invalidValue(
          name,
          parsed.text,
          `Value must be between ${min} and ${max} or equal to ${other}`,
        )
      }
    },
  }
}

export function oneOf(...allowed: readonly string[]): Validator {
  return {
    text: `[${allowed.join(', ')}]`,
    check(name, parsed) {
      if (!allowed.includes(String(parsed.value)))
        throw invalidValue(name, parsed.text, `String must be one of: ${allowed.join(', ')}`)
    },
  }
}

export function oneOfIgnoringCase(...allowed: readonly string[]): Validator {
  return {
    text: `(case insensitive) [${allowed.join(', ')}]`,
    check(name, parsed) {
      if (parsed.value === null || !allowed.includes(String(parsed.value).toUpperCase())) {
        throw invalidValue(
          name,
          parsed.text,
          `String must be one of (case insensitive): ${allowed.join(', ')}`,
        )
      }
    },
  }
}

/** A list without duplicates. If `allowed` is set, it may contain only these words. */
export function listOf(options: {
  readonly empty: boolean
  readonly orNull?: boolean
  readonly allowed?: readonly string[]
}): Validator {
  const allowed = options.allowed ?? []
  const member = oneOf(...allowed)
  return {
    text: allowed.length > 0 ? member.text : '',
    dropsDuplicates: true,
    check(name, parsed) {
      if (parsed.value === null) {
        if (options.orNull === true) return
        throw new ConfigException(`Configuration '${name}' values must not be null.`)
      }
      const values = Array.isArray(parsed.value) ? parsed.value : []
      if (!options.empty && values.length === 0) {
        const valid = allowed.length > 0 ? member.text : 'any non-empty value'
        throw new ConfigException(
          `Configuration '${name}' must not be empty. Valid values include: ${valid}`,
        )
      }
      for (const value of values) {
        if (value === '')
          throw new ConfigException(`Configuration '${name}' values must not be empty.`)
        if (allowed.length > 0) member.check(name, { value, text: value })
      }
    },
  }
}

export const nonEmptyString: Validator = {
  text: 'non-empty string',
  check(name, parsed) {
    if (parsed.value === '') throw invalidValue(name, '', 'String must be non-empty')
  },
}

export const nonNullString: Validator = {
  text: 'non-null string',
  check(name, parsed) {
    if (parsed.value === null) throw invalidValue(name, 'null', 'entry must be non null')
  },
}

export const throttledReplicaList: Validator = {
  text: '[partitionId]:[brokerId],[partitionId]:[brokerId],...',
  check(name, parsed) {
    const values: readonly string[] = Array.isArray(parsed.value) ? parsed.value : []
    if (
      values.every((value) => /^(\d+:\d+)?$/.test(value.trim())) ||
      values.join('').trim() === '*'
    )
      return
    throw invalidValue(
      name,
      shown(parsed),
      `${name} must be the literal '*' or a list of replicas in the following format: [partitionId]:[brokerId],[partitionId]:[brokerId],...`,
    )
  },
}
