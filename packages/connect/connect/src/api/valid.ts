import {
  atLeast,
  between,
  invalidValue,
  listOf,
  nonEmptyString,
  oneOf,
  oneOfIgnoringCase,
} from '@samsa/config/value'
import type { Validator } from '@samsa/config/value'

/** Validators for `setting`, with the messages of Kafka's ConfigDef. */
export const valid = {
  /** Allows numbers from `min` on, inclusive. */
  atLeast,
  /** Allows numbers from `min` to `max`, both inclusive. */
  between,
  /** Allows exactly these strings. `setting.choice` also narrows the type. */
  oneOf,
  /** Allows these strings in any case. List them in upper case. */
  oneOfIgnoringCase,
  /**
   * Allows a list, from which duplicates are dropped. `empty` states whether it may be empty, and
   * `allowed` limits its items.
   */
  listOf,
  nonEmpty: nonEmptyString,
  /** A host name or an address without a port, or the empty string. */
  host: {
    text: 'a host',
    /** Throws a ConfigException for anything else, such as a URL. */
    check(name, { text }) {
      if (!/^([\w.-]*|\[[\da-f:.]+\])$/i.test(text ?? ''))
        throw invalidValue(name, text, 'Expected a host, without a port')
    },
  } satisfies Validator,
  /** An absolute HTTP or HTTPS address, or a list of them. */
  httpUrl: {
    text: 'an http:// or https:// URL',
    /** Throws a ConfigException for an empty list, or a URL with another scheme. */
    check(name, { value, text }) {
      const urls: readonly unknown[] = Array.isArray(value) ? value : [text]
      if (
        urls.length === 0 ||
        !urls.every((url) => /^https?:$/.test(URL.parse(String(url))?.protocol ?? ''))
      )
        throw invalidValue(name, text, 'Expected a URL that starts with http:// or https://')
    },
  } satisfies Validator,
  /**
   * Your own rule. `text` describes the allowed values; `problemOf` returns what is wrong with a
   * value, or undefined.
   */
  that(text: string, problemOf: (value: string) => string | undefined): Validator {
    return {
      text,
      check(name, parsed) {
        const problem = parsed.text === null ? undefined : problemOf(parsed.text)
        if (problem !== undefined) throw invalidValue(name, parsed.text, problem)
      },
    }
  },
}
