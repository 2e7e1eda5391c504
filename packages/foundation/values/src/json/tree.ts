// A whole JSON value with the order of its members and the digits of its numbers.
import { JsonScanner } from './scanner.ts'
import type { JsonDialect, JsonTree } from './scanner.ts'

export type JsonNode = JsonTree<JsonNumber>
export type JsonObject = Map<string, JsonNode>

/** A number of a JSON text with all its digits. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    // Integers have no negative zero.
    this.text = text === '-0' ? '0' : text
  }

  /** The nearest double. */
  get value(): number {
    return Number(this.text)
  }

  /** The number is written without a fraction and without an exponent. */
  get isInteger(): boolean {
    return /^-?\d+$/.test(this.text)
  }
}

/** Consumes the next value. */
export function readJsonNode(json: JsonScanner): JsonNode {
  return json.tree(() => new JsonNumber(json.numberText()))
}

/** Throws the error of the dialect, by default a SyntaxError. */
export function parseJsonNode(text: string, dialect?: JsonDialect): JsonNode {
  const json = JsonScanner.of(text, dialect)
  const node = readJsonNode(json)
  json.finish()
  return node
}

interface Spelling {
  /** Default: `JSON.stringify`. */
  readonly quote?: (text: string) => string
  /** For the numbers that have a fraction or an exponent. Default: as they were written. */
  readonly spell?: ((number: JsonNumber) => string) | undefined
}

/** Prints without white space. */
export function printJsonNode(
  root: JsonNode,
  { quote = JSON.stringify, spell }: Spelling = {},
): string {
  function print(node: JsonNode): string {
    if (typeof node === 'string') return quote(node)
    if (node === null || typeof node === 'boolean') return String(node)
    if (Array.isArray(node)) return `[${node.map(print).join()}]`
    if (node instanceof Map)
      return `{${Array.from(node, ([name, item]) => `${quote(name)}:${print(item)}`).join()}}`
    return spell === undefined || node.isInteger ? node.text : spell(node)
  }
  return print(root)
}

/** Returns the member if it is a string. */
export function textAt(node: JsonNode, name: string): string | undefined {
  const member = node instanceof Map ? node.get(name) : undefined
  return typeof member === 'string' ? member : undefined
}
