import { JsonNumber } from '@samsa/values/json'
import type { JsonNode, JsonObject } from '@samsa/values/json'
import { invalid } from '../invalid-schema.ts'
import { respellPattern } from './patterns.ts'

/**
 * Reads the keywords of one schema. An absent keyword is undefined or empty; a value of the wrong
 * type throws InvalidSchemaError.
 */
export class Keywords {
  readonly node: JsonObject
  readonly path: string

  constructor(node: JsonObject, path: string) {
    this.node = node
    this.path = path
  }

  string(keyword: string): string | undefined {
    return this.#read(keyword, 'a string', (value) => typeof value === 'string')
  }

  boolean(keyword: string): boolean | undefined {
    return this.#read(keyword, 'a boolean', (value) => typeof value === 'boolean')
  }

  number(keyword: string): JsonNumber | undefined {
    return this.#read(keyword, 'a number', (value) => value instanceof JsonNumber)
  }

  list(keyword: string): JsonNode[] {
    return this.#read(keyword, 'an array', (value) => Array.isArray(value)) ?? []
  }

  strings(keyword: string): Set<string> {
    return new Set(
      this.list(keyword).map((item) =>
        typeof item === 'string' ? item : this.fail(keyword, 'an array of strings'),
      ),
    )
  }

  object(keyword: string): Keywords {
    return new Keywords(
      this.#read(keyword, 'an object', (value) => value instanceof Map) ?? new Map(),
      `${this.path}/${keyword}`,
    )
  }

  /** Returns those of the keywords that are present, with their numbers. */
  limits(...keywords: string[]): Map<string, number> {
    const limits = new Map<string, number>()
    for (const keyword of keywords) {
      const limit = this.number(keyword)
      if (limit === undefined) continue
      if (/^(?:min|max)[A-Z]/.test(keyword) && !Number.isInteger(limit.value))
        this.fail(keyword, 'an integer')
      limits.set(keyword, limit.value)
    }
    return limits
  }

  /**
   * Only checks the syntax. Java's `(?i)`, `(?>a)` and `a++` pass because registries hold such
   * patterns.
   */
  checkPattern(keyword: string, pattern: string): void {
    try {
      RegExp(
        respellPattern(pattern)
          .replace(/\(\?[a-zA-Z-]+\)|(?<=[*+?}])\+/g, '')
          .replaceAll('(?>', '('),
      )
    } catch {
      this.fail(keyword, `a regular expression, which "${pattern}" is not`)
    }
  }

  fail(keyword: string, expected: string): never {
    invalid(`Invalid JSON schema: ${this.path}/${keyword} must be ${expected}`)
  }

  #read<T extends JsonNode>(
    keyword: string,
    expected: string,
    fits: (value: JsonNode) => value is T,
  ): T | undefined {
    const value = this.node.get(keyword)
    return value === undefined || fits(value) ? value : this.fail(keyword, expected)
  }
}
