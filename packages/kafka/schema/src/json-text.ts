// The JSON of schemas, read and spelled as in Confluent's registry.
import { compareText } from '@samsa/stdx'
import { parseJsonNode, printJsonNode } from '@samsa/values/json'
import type { JsonNode, JsonNumber, JsonObject } from '@samsa/values/json'
import { InvalidSchemaError, positionIn } from './invalid-schema.ts'

/** The limits on numbers keep exact arithmetic with them cheap. */
const LIMITS = { maxDigits: 1000, maxExponentDigits: 4 }

/** Avro allows `comments`. Throws InvalidSchemaError with the line and column. */
export function parseJson(text: string, { comments = false } = {}): JsonNode {
  return parseJsonNode(text, {
    ...LIMITS,
    comments,
    toError({ expected, offset }) {
      const { length } = Buffer.from(text).toString('utf8', 0, offset)
      return new InvalidSchemaError(
        `Invalid JSON at ${positionIn(text, length)}: expected ${expected}`,
      )
    },
  })
}

/** Prints without white space. `spell` prints the numbers that have a fraction or an exponent. */
export function printJson(node: JsonNode, spell?: (number: JsonNumber) => string): string {
  return printJsonNode(node, { quote, spell })
}

/** Jackson writes the digits of an escape in capitals. */
function quote(text: string): string {
  return JSON.stringify(text).replace(/\\(?:u(\w{4})|.)/g, (escape, hex?: string) =>
    hex === undefined ? escape : `\\u${hex.toUpperCase()}`,
  )
}

/** Returns a copy in which every object has its keys in order. */
export function sortedJson(node: JsonNode): JsonNode {
  if (node instanceof Map) return sortedObject(node)
  return Array.isArray(node) ? node.map(sortedJson) : node
}

export function sortedObject(object: ReadonlyMap<string, JsonNode>): JsonObject {
  return new Map(
    [...object]
      .sort(([left], [right]) => compareText(left, right))
      .map(([key, value]) => [key, sortedJson(value)]),
  )
}

/** Returns what `JSON.parse` would. */
export function plainJson(node: JsonNode): unknown {
  return JSON.parse(printJson(node))
}
