// Statements with parameters. The HTTP API has none, so each value becomes one literal.
import { Decimal } from '@samsa/streaming-sql/values'
import type { Columns } from './columns.ts'
import { tokenize } from './tokens.ts'

/** What the `sql` template takes. An array, a Map and an object are an ARRAY, a MAP and a STRUCT. */
export type SqlParameter =
  | null
  | boolean
  | number
  | bigint
  | string
  | Decimal
  | Date
  | Uint8Array
  | Sql
  | readonly SqlParameter[]
  | ReadonlyMap<SqlParameter, SqlParameter>
  | { readonly [field: string]: SqlParameter }

/** A statement or a part of one. In a template it is taken as SQL, and not as a string. */
export class Sql {
  readonly #text: string

  /** `text` is trusted. Use `sql` for anything that contains data. */
  constructor(text: string) {
    this.#text = text
  }

  /** The text that is sent. */
  toString(): string {
    return this.#text
  }
}

/**
 * A stream or a table with its columns, as `samsa sql types` writes it. In a template it stands for
 * its name.
 */
export class SqlSource<const Of extends Columns = Columns> extends Sql {
  /** As the catalog has it: in upper case, unless it was created with quotes. */
  readonly name: string
  /** For the option `columns` of a query with `SELECT *`. */
  readonly columns: Of

  constructor(name: string, columns: Of) {
    super(quoted(name, '`'))
    this.name = name
    this.columns = columns
  }
}

/**
 * Makes a statement in which each parameter is one value, whatever characters it has. Throws a
 * TypeError for a parameter inside quotes or a comment, and for `undefined`.
 *
 * @example
 * ```ts
 * const customer = "O'Brien"
 * const statement = sql`SELECT * FROM totals WHERE customer = ${customer}`
 * ```
 */
export function sql(parts: TemplateStringsArray, ...values: readonly SqlParameter[]): Sql {
  checkTemplate(parts)
  const literals = values.map((value) => ` ${literal(value)} `)
  const text = parts.map((part, at) => part + (literals[at] ?? '')).join('')
  // A comment at its end must not continue in a template that includes this one.
  return new Sql(text.includes('--') ? `${text}\n` : text)
}

/** The name of a stream, a table or a column, in exactly this case. */
export function sqlName(name: string): Sql {
  return new Sql(quoted(name, '`'))
}

/** Values with commas between them, for `IN (…)`. Throws a TypeError if there are none. */
export function sqlList(values: readonly SqlParameter[]): Sql {
  if (values.length === 0) throw new TypeError('A list in SQL needs at least one value')
  return new Sql(Array.from(values, literal).join(', '))
}

/** Inside quotes or a comment, the quotes of a literal would have another meaning. */
function checkTemplate(parts: TemplateStringsArray): void {
  for (const [at, part] of parts.entries()) {
    const isLast = at === parts.length - 1
    const marked = `${part}${isLast ? '\n' : ' '}?`
    if (tokenize(marked).at(-1)?.offset === marked.length - 1) continue
    throw new TypeError(
      isLast
        ? 'A quote or a comment of the template is not closed'
        : `Parameter ${at + 1} is inside quotes or a comment. A string needs no quotes`,
    )
  }
}

function literal(value: unknown): string {
  if (value === null || typeof value === 'boolean') return String(value).toUpperCase()
  if (typeof value === 'string') return quoted(value, "'")
  if (typeof value === 'bigint' || Number.isSafeInteger(value)) return `${BigInt(value as number)}`
  if (typeof value === 'number') return numberLiteral(value)
  if (value instanceof Sql) return value.toString()
  if (value instanceof Decimal) return `${value.toPlainString()}${value.scale <= 0 ? '.' : ''}`
  if (value instanceof Date) return `CAST('${value.toISOString().slice(0, -1)}' AS TIMESTAMP)`
  if (value instanceof Uint8Array)
    return `TO_BYTES('${Buffer.from(value).toString('base64')}', 'base64')`
  if (Array.isArray(value)) return `ARRAY[${Array.from(value, literal).join(', ')}]`
  if (value instanceof Map) return `MAP(${assignments([...value], literal)})`
  if (Object.prototype.toString.call(value) === '[object Object]')
    return `STRUCT(${assignments(Object.entries(value ?? {}), (name) => quoted(name, '`'))})`
  throw new TypeError(`A parameter cannot be ${Object.prototype.toString.call(value).slice(8, -1)}`)
}

/** A fraction is written as a person would, so that it also suits a DECIMAL. */
function numberLiteral(value: number): string {
  if (!Number.isFinite(value)) return `CAST('${value}' AS DOUBLE)`
  return Number.isInteger(value) ? value.toExponential() : String(value)
}

function assignments<Key>(entries: [Key, unknown][], printKey: (key: Key) => string): string {
  return entries.map(([key, item]) => `${printKey(key)} := ${literal(item)}`).join(', ')
}

/** Variables are also replaced inside quotes, unless they have a second dollar sign. */
function quoted(text: string, quote: string): string {
  if (!text.isWellFormed()) throw new TypeError('A string has half a surrogate pair')
  return quote + text.replaceAll(quote, quote + quote).replaceAll('${', () => '$${') + quote
}
