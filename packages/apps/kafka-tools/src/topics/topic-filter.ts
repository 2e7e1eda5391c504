import { isInternalTopic } from '@samsa/stdx'
import { wholeMatch } from '@samsa/values/regex'
import { illegalArgument, JavaError, runtimeError } from '../java/java-error.ts'

/**
 * Selects topics by a regular expression, in which a comma means "or". Throws the exception of
 * Kafka's IncludeList for an invalid pattern.
 */
export class IncludeList {
  readonly #pattern: RegExp

  constructor(text: string) {
    const pattern = text
      .trim()
      .replaceAll(',', '|')
      .replaceAll(' ', '')
      .replace(/^["']+/, '')
      .replace(/["']+$/, '')
    this.#pattern = topicPattern(pattern, `${pattern} is an invalid regex.`)
  }

  allows(topic: string, excludeInternal: boolean): boolean {
    return this.#pattern.test(topic) && !(isInternalTopic(topic) && excludeInternal)
  }
}

/**
 * A Java regular expression that must match a whole name. Throws Java's exception if it is invalid.
 */
export function topicPattern(pattern: string, complaint?: string): RegExp {
  try {
    return wholeMatch(pattern)
  } catch (error) {
    throw complaint === undefined
      ? new JavaError(
          'java.util.regex.PatternSyntaxException',
          error instanceof Error ? error.message : pattern,
        )
      : runtimeError(complaint, { cause: illegalArgument(pattern) })
  }
}
