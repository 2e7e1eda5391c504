import type { IToken, TokenType } from 'chevrotain'
import type { Catalog } from '../catalog/catalog.ts'
import { SETTINGS } from '../catalog/settings.ts'
import { WITH_PROPERTIES } from '../catalog/with-clause.ts'
import { FORMAT_NAMES } from '../formats/features.ts'
import type { Functions } from '../functions/definition.ts'
import { SqlError } from '../sql-error.ts'
import { BIGINT, INTEGER, printType } from '../types/sql-type.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import { SIMPLE_TYPES } from './literals.ts'
import { expectedAfter, parseStatement } from './parse.ts'
import { countTokens, splitStatements } from './split.ts'
import { printName, printString } from './print.ts'
import { endOf, isKeyword, isName, isToken, NAMES, readName, tokenize } from './tokens.ts'

export interface CompletionItem {
  /** The text to insert, with quotes if it needs them. */
  readonly label: string
  readonly kind:
    | 'keyword'
    | 'source'
    | 'column'
    | 'field'
    | 'function'
    | 'type'
    | 'property'
    | 'value'
    | 'query'
    | 'topic'
  /** A type or a description. */
  readonly detail?: string
}

export interface Completion {
  /** An item replaces the text from this offset to the cursor. */
  readonly from: number
  /** Those that begin with that text, the most specific first. */
  readonly items: readonly CompletionItem[]
}

export interface KnownNames {
  readonly catalog: Pick<Catalog, 'sources' | 'types' | 'queries'>
  readonly functions: Functions
  readonly topics?: readonly string[]
}

/** The columns of streams and tables by their names, or by their aliases. */
type Relations = Map<string, readonly Field[]>

/** Each key stroke parses the whole script, while a server's other clients wait. */
const MAX_SCRIPT_TOKENS = 50_000

/** Returns what can be written at an offset of a script. The script may be wrong or incomplete. */
export function complete(script: string, offset: number, names: KnownNames): Completion {
  const start = wordStart(script, offset)
  if (countTokens(script) > MAX_SCRIPT_TOKENS) return { from: start, items: [] }
  const typed = script.slice(start, offset).toUpperCase()
  const items = completeString(script.slice(0, start), names) ?? completeToken(script, start, names)
  const fits = ({ label }: CompletionItem): boolean =>
    label.replace(/^['`]/, '').toUpperCase().startsWith(typed)
  const unique = new Map(items.filter(fits).map((item) => [`${item.kind} ${item.label}`, item]))
  return { from: start, items: [...unique.values()] }
}

/** The name of a setting or topic, in its quotes, also has dots and hyphens. */
function wordStart(script: string, offset: number): number {
  const near = script.slice(Math.max(0, offset - 200), offset)
  return offset - (/(?<=')[\w.-]*$|\w*$/.exec(near)?.[0].length ?? 0)
}

/** What can follow an opening quote. */
function completeString(before: string, { topics = [] }: KnownNames): CompletionItem[] | undefined {
  const near = before.slice(-100)
  if (/FORMAT\s*=\s*'$/i.test(near) && !/TIMESTAMP_FORMAT\s*=\s*'$/i.test(near)) {
    return FORMAT_NAMES.map((label) => ({ label, kind: 'value' }))
  }
  if (/KAFKA_TOPIC\s*=\s*'$/i.test(near)) return topics.map((label) => ({ label, kind: 'topic' }))
  if (!/\b(SET|UNSET|SYSTEM)\s+'$/i.test(near)) return undefined
  return [...SETTINGS].map(([label, { documentation: description }]) => {
    return { label, kind: 'property', detail: description }
  })
}

function completeToken(script: string, start: number, names: KnownNames): CompletionItem[] {
  const head = unlessWrong(() => tokenize(script.slice(0, start)))
  const comment = head?.comments.at(-1)
  const isInComment = comment?.image.startsWith('--') === true && endOf(comment) === start
  if (head === undefined || isInComment) return []
  const first = head.tokens.findLastIndex((token) => isToken(token, ';')) + 1
  const before = head.tokens.slice(first)
  const tail = unlessWrong(() => tokenize(script.slice(start)).tokens) ?? []
  const end = tail.findIndex((token) => isToken(token, ';'))
  const statement = [...before, ...(end === -1 ? tail : tail.slice(0, end))]
  const { sources, types } = readDefinitions(
    script.slice(0, before[0]?.startOffset ?? start),
    names,
  )
  const relations = findRelations(statement, sources)
  const expected = expectedAfter(before, types)
  const when = (type: TokenType, list: () => CompletionItem[]): CompletionItem[] =>
    expected.has(type) ? list() : []
  const functions = (): CompletionItem[] =>
    [...names.functions.values()].map(({ name, description }) => {
      return { label: name, kind: 'function', detail: description }
    })
  const qualifier = isToken(before.at(-1), '.') ? before.at(-2) : undefined
  const columns = [...relations.values()].flat()
  const qualified = qualifier ? (relations.get(readName(qualifier)) ?? []) : columns
  return [
    ...when(NAMES.column, () => fieldItems(qualified, 'column')),
    ...when(NAMES.field, () => fieldItems(fieldsBefore(before, relations), 'field')),
    ...when(NAMES.expression, () => [
      ...fieldItems(
        [...columns, ...(relations.size > 0 ? pseudoColumns(statement) : [])],
        'column',
      ),
      ...nameItems(relations.size > 1 ? relations.keys() : [], 'source'),
      ...functions(),
    ]),
    ...when(NAMES.function, functions),
    ...when(NAMES.source, () => nameItems(sources.keys(), 'source')),
    ...when(NAMES.type, () => nameItems([...SIMPLE_TYPES.keys(), ...types.keys()], 'type')),
    ...when(NAMES.property, () => nameItems(propertyNames(statement), 'property')),
    ...when(NAMES.query, () => nameItems(names.catalog.queries.keys(), 'query')),
    ...when(NAMES.topic, () =>
      (names.topics ?? []).map((topic) => ({ label: printString(topic), kind: 'topic' })),
    ),
    ...[...expected]
      .filter(isKeyword)
      .map(({ name }) => ({ label: name, kind: 'keyword' as const })),
  ]
}

function unlessWrong<Result>(read: () => Result): Result | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof SqlError) return undefined
    throw error
  }
}

function nameItems(names: Iterable<string>, kind: CompletionItem['kind']): CompletionItem[] {
  return [...names].map((name) => ({ label: printName(name), kind }))
}

function fieldItems(fields: readonly Field[], kind: CompletionItem['kind']): CompletionItem[] {
  return fields.map(({ name, type }) => ({ label: printName(name), kind, detail: printType(type) }))
}

/** The catalog, and what the earlier statements of the script would add to it. */
function readDefinitions(
  script: string,
  { catalog }: KnownNames,
): { sources: Relations; types: Map<string, SqlType> } {
  const types = new Map(catalog.types)
  const sources: Relations = new Map()
  for (const { name, keys, values } of catalog.sources.values()) {
    sources.set(name, [...keys, ...values])
  }
  for (const piece of splitStatements(script).filter(({ text }) => /^CREATE\b/i.test(text))) {
    const statement = unlessWrong(() => parseStatement(piece, { types }))
    if (statement?.kind === 'create-type') types.set(statement.name, statement.type)
    if (statement?.kind !== 'create-source' && statement?.kind !== 'create-as') continue
    const columns = statement.kind === 'create-source' ? statement.columns : []
    if (!sources.has(statement.name)) sources.set(statement.name, columns)
  }
  return { sources, types }
}

/** The statement need not parse, so this looks for names after FROM, JOIN and INTO. */
function findRelations(tokens: readonly IToken[], sources: Relations): Relations {
  const relations: Relations = new Map()
  const isQuery = tokens.some((token) => isToken(token, 'SELECT'))
  tokens.forEach((token, index) => {
    const isRelation = isQuery ? isToken(token, 'FROM', 'JOIN') : isToken(token, 'INTO')
    const [name, second, third] = tokens.slice(index + 1, index + 4)
    const columns = isRelation && name && sources.get(readName(name))
    if (!columns) return
    const alias = isToken(second, 'AS') ? third : second
    const hasAlias = alias && isName(alias) && !isToken(alias, 'EMIT', 'PARTITION', 'ORDER')
    relations.set(readName(hasAlias ? alias : name), columns)
  })
  return relations
}

function pseudoColumns(tokens: readonly IToken[]): Field[] {
  const hasWindow = tokens.some((token) => isToken(token, 'WINDOW'))
  const times = ['ROWTIME', 'ROWOFFSET', ...(hasWindow ? ['WINDOWSTART', 'WINDOWEND'] : [])]
  return [...times.map((name) => ({ name, type: BIGINT })), { name: 'ROWPARTITION', type: INTEGER }]
}

/** The fields of a path such as `o.items[1]->`, with which the tokens end. */
function fieldsBefore(tokens: readonly IToken[], relations: Relations): readonly Field[] {
  const fieldsOf = (type: SqlType | undefined) => (type?.kind === 'STRUCT' ? type.fields : [])
  const steps: (string | undefined)[] = []
  let index = tokens.length - 2
  for (let token = tokens[index]; token; token = tokens[index]) {
    const isSubscript = isToken(token, ']')
    steps.push(isSubscript ? undefined : readName(token))
    if (isSubscript) index = openingBracket(tokens, index) - 1
    else if (isToken(tokens[index - 1], '->')) index -= 2
    else break
  }
  const qualifier = isToken(tokens[index - 1], '.') ? tokens[index - 2] : undefined
  const fields = qualifier ? relations.get(readName(qualifier)) : [...relations.values()].flat()
  let type: SqlType | undefined = { kind: 'STRUCT', fields: fields ?? [] }
  for (const step of steps.reverse()) {
    type =
      step === undefined ? itemOf(type) : fieldsOf(type).find(({ name }) => name === step)?.type
  }
  return fieldsOf(type)
}

function itemOf(type: SqlType | undefined): SqlType | undefined {
  if (type?.kind === 'ARRAY') return type.item
  return type?.kind === 'MAP' ? type.value : undefined
}

function openingBracket(tokens: readonly IToken[], closing: number): number {
  let index = closing
  for (let depth = 1; depth > 0 && index > 0;) {
    index--
    if (isToken(tokens[index], ']')) depth++
    if (isToken(tokens[index], '[')) depth--
  }
  return index
}

/** Those that the statement can have and does not have yet. */
function propertyNames(tokens: readonly IToken[]): string[] {
  const has = (word: string): boolean => tokens.some((token) => isToken(token, word))
  if (has('CONNECTOR')) return []
  const creation = has('SELECT') ? 'create-as' : 'create-source'
  const known = has('ASSERT')
    ? ['PARTITIONS', 'REPLICAS']
    : WITH_PROPERTIES[has('INSERT') ? 'insert-query' : creation]
  const given = tokens.filter((_, index) => isToken(tokens[index + 1], '=')).map(readName)
  return known.filter((name) => !given.includes(name))
}
