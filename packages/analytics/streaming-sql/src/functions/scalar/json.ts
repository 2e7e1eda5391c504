import { cached, compareText, unlessThrown } from '@samsa/stdx'

import type { Decimal } from '@samsa/values/decimal'
import { NULL } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import { textPrinter } from '../../types/text.ts'
import type { Row, Value } from '../../types/value.ts'
import type { ScalarFunction, Specialized } from '../definition.ts'
import { parsePlain, parseTree, printTree, toText } from './json-tree.ts'
import type { JsonTree } from './json-tree.ts'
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

/** A string needs no exact tree, and is found four times as fast without one. */
function findString(text: string, steps: readonly string[]): string | undefined {
  let value = unlessThrown(() => parsePlain(text))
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
    return printTree(new Map(trees.flatMap((tree) => [...tree])))
  return printTree(trees.length === 1 ? trees[0]! : trees.flat())
}

/** Whether the JSON of an item is a value. An integer is not a DOUBLE, and 1.0 is no integer. */
function matcherOf({ kind }: SqlType): (item: string, value: Value) => boolean {
  if (kind === 'STRING') return (item, value) => item.startsWith('"') && toText(item) === value
  if (kind === 'DOUBLE') return (item, value) => /[.e]/i.test(item) && Number(item) === value
  if (kind === 'DECIMAL')
    return (item, value) => /[.e]/i.test(item) && Number(item) === (value as Decimal).toNumber()
  const isLiteral = ['INTEGER', 'BIGINT', 'BOOLEAN'].includes(kind)
  return (item, value) => isLiteral && item === `${value as number | bigint | boolean}`
}

const arrayContains: Specialized = {
  bind({ types: [, type = NULL] }) {
    const matches = matcherOf(type)
    function apply(text: string, value: Value): boolean {
      const tree = unlessThrown(() => parseTree(text))
      if (!Array.isArray(tree)) return false
      if (value === null) return tree.includes('null')
      return tree.some((item) => typeof item === 'string' && matches(item, value))
    }
    return { apply }
  },
}

/** Objects have their keys sorted, as in ksqlDB. */
function treeBuilder(type: SqlType): (value: Value) => JsonTree {
  const build = presentTreeBuilder(type)
  return (value) => (value === null ? 'null' : build(value))
}

function presentTreeBuilder(type: SqlType): (value: Value) => JsonTree {
  const sorted = (entries: [string, JsonTree][]): JsonTree =>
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
  if (['BOOLEAN', 'INTEGER', 'BIGINT', 'DECIMAL'].includes(type.kind)) return print
  const isDouble = type.kind === 'DOUBLE'
  return (value) =>
    isDouble && Number.isFinite(value) ? print(value) : JSON.stringify(print(value))
}

function ofArray(convert: (items: JsonTree[]) => Value): (text: string) => Value {
  return (text) => {
    const tree = parseTree(text)
    return Array.isArray(tree) ? convert(tree) : null
  }
}

function ofObject(convert: (members: Map<string, JsonTree>) => Value): (text: string) => Value {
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
      text !== null && unlessThrown(() => parsePlain(text)) !== undefined,
  }),
  scalar('TO_JSON_STRING', 'Writes any value as JSON, with sorted keys.', {
    '(value T?) -> STRING': byType((type) => {
      const build = treeBuilder(type)
      return (value: Value) => {
        const json = printTree(build(value))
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
    '(json STRING) -> ARRAY<STRING>': ofArray((items) => items.map(printTree)),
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
