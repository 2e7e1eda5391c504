import { cached, compareText, unlessThrown } from '@samsa/stdx'
import { checkJsonSize, MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import type { Decimal } from '@samsa/values/decimal'
import { JsonNumber, JsonScanner, printJsonNode, readJsonNode } from '@samsa/values/json'
import type { JsonNode } from '@samsa/values/json'

import { NULL } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import { textPrinter } from '../../types/text.ts'
import type { Row, Value } from '../../types/value.ts'
import type { ScalarFunction, Specialized } from '../definition.ts'
import { byType, checked, checkLength, scalar } from './scalar.ts'

const PATH_STEP = /\.([\p{L}\p{Nd}_:@]+)|\[(-?[\p{L}\p{Nd}_]+)\]|\["((?:[^"\\]|\\["\\])*)"\]/guy

const pathSteps = cached((path): string[] => {
  const steps = [...path.slice(1).matchAll(PATH_STEP)]
  if (`$${steps.map(([text]) => text).join('')}` !== path)
    throw new SyntaxError(`'${path}' is not a JSON path such as '$.items[0].id' or '$["a-b"]'.`)
  return steps.map(
    ([, name, index, quoted = '']) => name ?? index ?? quoted.replace(/\\(.)/g, '$1'),
  )
})

function scan(text: string): JsonScanner {
  checkJsonSize(text, MAX_PROCESSED_ELEMENTS)
  return JsonScanner.of(text)
}

/**
 * Returns undefined for a blank text, and throws for other text that is not JSON. Like ksqlDB, it
 * ignores what follows an object or array.
 */
function parseTree(text: string): JsonNode | undefined {
  if (text.trim() === '') return undefined
  const json = scan(text)
  const tree = readJsonNode(json)
  if (!(tree instanceof Map) && !Array.isArray(tree)) json.finish()
  return tree
}

function hasOneValue(text: string): boolean {
  const json = scan(text)
  json.skip()
  return json.peek() < 0
}

/** The content of a string, and the JSON of anything else. */
const toText = (tree: JsonNode): string => (typeof tree === 'string' ? tree : printJsonNode(tree))

/** A string needs no exact tree, and is found twice as fast without one. */
function findString(text: string, steps: readonly string[]): string | undefined {
  checkJsonSize(text, MAX_PROCESSED_ELEMENTS)
  let value = unlessThrown((): unknown => JSON.parse(text))
  for (const step of steps)
    value =
      typeof value === 'object' ? (value as Record<string, unknown> | null)?.[step] : undefined
  return typeof value === 'string' ? value : undefined
}

function extract(text: string, path: string): string | null {
  const found = findString(text, pathSteps(path))
  if (found !== undefined) return found
  let tree = parseTree(text)
  for (const step of pathSteps(path))
    if (Array.isArray(tree)) tree = /^\d+$/.test(step) ? tree[Number(step)] : undefined
    else tree = tree instanceof Map ? tree.get(step) : undefined
  return tree === undefined ? null : toText(tree)
}

function concat(...texts: string[]): string | null {
  const trees = texts.map(parseTree)
  if (!trees.every((tree) => tree !== undefined)) return null
  if (trees.every((tree) => tree instanceof Map))
    return printJsonNode(new Map(trees.flatMap((tree) => [...tree])))
  return printJsonNode(trees.length === 1 ? trees[0]! : trees.flat())
}

/** An integer is not a DOUBLE, and 1.0 is no integer. */
function isMatch(item: JsonNode, { kind }: SqlType, value: Value): boolean {
  if (!(item instanceof JsonNumber) || value === null) return item === value
  if (kind === 'INTEGER' || kind === 'BIGINT') return item.text === `${value as number | bigint}`
  if (item.isInteger) return false
  return kind === 'DECIMAL'
    ? item.value === (value as Decimal).toNumber()
    : kind === 'DOUBLE' && item.value === value
}

const arrayContains: Specialized = {
  bind({ types: [, type = NULL] }) {
    function apply(text: string, value: Value): boolean {
      const tree = unlessThrown(() => parseTree(text))
      return Array.isArray(tree) && tree.some((item) => isMatch(item, type, value))
    }
    return { apply }
  },
}

/** Objects have their keys sorted, as in ksqlDB. */
function treeBuilder(type: SqlType): (value: Value) => JsonNode {
  const build = presentTreeBuilder(type)
  return (value) => (value === null ? null : build(value))
}

function presentTreeBuilder(type: SqlType): (value: Value) => JsonNode {
  const sorted = (entries: [string, JsonNode][]): JsonNode =>
    new Map(entries.sort(([a], [b]) => compareText(a, b)))
  if (type.kind === 'ARRAY') {
    const build = treeBuilder(type.item)
    return (items) => (items as Row).map(build)
  }
  if (type.kind === 'MAP') {
    const [printKey, build] = [textPrinter(type.key), treeBuilder(type.value)]
    return (map) =>
      sorted(
        Array.from(map as ReadonlyMap<Value, Value>, ([key, item]) => [
          key === null ? 'null' : printKey(key),
          build(item),
        ]),
      )
  }
  if (type.kind === 'STRUCT') {
    const fields = type.fields.map((field) => [field.name, treeBuilder(field.type)] as const)
    return (row) =>
      sorted(fields.map(([name, build], at) => [name, build((row as Row)[at] ?? null)]))
  }
  const print = textPrinter(type)
  if (type.kind === 'BOOLEAN') return (value) => value === true
  const isExact = ['INTEGER', 'BIGINT', 'DECIMAL'].includes(type.kind)
  const isNumber = (value: Value): boolean =>
    isExact || (type.kind === 'DOUBLE' && Number.isFinite(value))
  return (value) => (isNumber(value) ? new JsonNumber(print(value)) : print(value))
}

function ofArray(convert: (items: JsonNode[]) => Value): (text: string) => Value {
  return (text) => {
    const tree = parseTree(text)
    return Array.isArray(tree) ? convert(tree) : null
  }
}

function ofObject(convert: (members: Map<string, JsonNode>) => Value): (text: string) => Value {
  return (text) => {
    const tree = parseTree(text)
    return tree instanceof Map ? convert(tree) : null
  }
}

export const JSON_FUNCTIONS: readonly ScalarFunction[] = [
  scalar(
    'EXTRACTJSONFIELD',
    "The value at a path such as '$.items[0].id' in a JSON text. What is not a string is returned as JSON.",
    { '(json STRING, path STRING) -> STRING': checked({ 1: pathSteps }, extract) },
  ),
  scalar('IS_JSON_STRING', 'Whether a string is valid JSON.', {
    '(text STRING?) -> BOOLEAN': (text: string | null) =>
      text !== null && unlessThrown(() => hasOneValue(text)) === true,
  }),
  scalar('TO_JSON_STRING', 'Writes any value as JSON, with sorted keys.', {
    '(value T?) -> STRING': byType((type) => {
      const build = treeBuilder(type)
      return (value: Value) => {
        const json = printJsonNode(build(value))
        checkLength(json.length)
        return json
      }
    }),
  }),
  scalar('JSON_ARRAY_CONTAINS', 'Whether a JSON array has a string, number, boolean or NULL.', {
    '(json STRING, value T?) -> BOOLEAN': arrayContains,
  }),
  scalar('JSON_ARRAY_LENGTH', 'The number of items of a JSON array.', {
    '(json STRING) -> INT': ofArray((items) => items.length),
  }),
  scalar('JSON_ITEMS', 'The items of a JSON array, each as JSON.', {
    '(json STRING) -> ARRAY<STRING>': ofArray((items) => items.map((item) => printJsonNode(item))),
  }),
  scalar('JSON_KEYS', 'The keys of a JSON object.', {
    '(json STRING) -> ARRAY<STRING>': ofObject((members) => [...members.keys()]),
  }),
  scalar('JSON_RECORDS', 'A JSON object as a map. Values that are not strings stay JSON.', {
    '(json STRING) -> MAP<STRING, STRING>': ofObject(
      (members) => new Map(Array.from(members, ([key, tree]) => [key, toText(tree)])),
    ),
  }),
  scalar(
    'JSON_CONCAT',
    'Merges JSON objects, of which later ones win. If any argument is not an object, it joins all into one array.',
    { '(first STRING, ...others STRING) -> STRING': concat },
  ),
]
