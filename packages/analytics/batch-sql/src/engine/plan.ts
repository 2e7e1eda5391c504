// DuckDB does not pass filters to the table functions of its C API. But its optimizer moves them
// next to the scans, with names resolved and constants folded, and the optimized plan can be read
// as JSON. A filter that is not understood only means that more is read.
import type { DuckDBConnection } from '@duckdb/node-api'
import { unlessThrown } from '@samsa/stdx'
import { parseJson } from '@samsa/values'
import type { Comparison, Condition } from '../calls.ts'
import { serialized } from './database.ts'

export const SCAN_FUNCTION = 'samsa_scan'
const EVERYTHING: Condition = { all: [] }

/** What all scans of one table need together. */
export interface Need {
  readonly condition: Condition
  /** Undefined for all. */
  readonly columns?: ReadonlySet<string>
}

export interface Plan {
  /** By the argument of the scan function. Undefined for a table that is not read. */
  needOf(table: string): Need | undefined
  /** Each row of the result comes from one row of a scan, so new records only add rows. */
  readonly isRowWise: boolean
  /** The LIMIT of a row-wise query. */
  readonly limit: number
  /** No filter comes between the scans and that LIMIT. */
  readonly isUnfiltered: boolean
  /** It differs between two plans of a query that depends on the clock. */
  readonly text: string
}

interface Expression {
  readonly type: string
  readonly index?: number
  readonly return_type?: { readonly id: string }
  readonly value?: { readonly type: { readonly id: string }; readonly value?: unknown }
  readonly child?: Expression
  readonly children?: readonly Expression[]
  readonly left?: Expression
  readonly right?: Expression
  readonly input?: Expression
  readonly lower?: Expression
  readonly upper?: Expression
  readonly lower_inclusive?: boolean
  readonly upper_inclusive?: boolean
}

interface Operator {
  readonly type: string
  readonly children?: readonly Operator[]
  readonly expressions?: readonly Expression[]
  readonly name?: string
  readonly names?: readonly string[]
  readonly parameters?: readonly { readonly value: string }[]
  readonly column_indexes?: readonly { readonly index: number }[]
  readonly setop_all?: boolean
  readonly limit_val?: { readonly type: string; readonly constant_integer: number | bigint }
  readonly offset_val?: { readonly type: string }
}

const OPERATORS: Readonly<Record<string, Comparison['operator']>> = {
  COMPARE_EQUAL: '=',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>=',
}
const MIRRORED = { '=': '=', '<': '>', '<=': '>=', '>': '<', '>=': '<=' } as const
/** The plan has their constants in the units of Iceberg's literals. */
const COMPARABLE = new Set([
  'INTEGER',
  'BIGINT',
  'DOUBLE',
  'DATE',
  'TIMESTAMP',
  'TIMESTAMP WITH TIME ZONE',
  'VARCHAR',
  'BOOLEAN',
])
const DAY_MICROS = 86_400_000_000n

export async function explainQuery(connection: DuckDBConnection, sql: string): Promise<Plan> {
  const text = await serialized(
    connection,
    'json_serialize_plan($1::varchar, optimize := true)',
    sql,
  )
  const root = parseRoot(text)
  if (root === undefined)
    return {
      needOf: () => ({ condition: EVERYTHING }),
      isRowWise: false,
      limit: Infinity,
      isUnfiltered: false,
      text,
    }
  const needs = new Map<string, { readonly any: Condition[]; readonly columns: Set<string> }>()
  const visit = (operator: Operator, parent: Operator | undefined): void => {
    for (const child of operator.children ?? []) visit(child, operator)
    if (!isScan(operator)) return
    const table = operator.parameters?.[0]?.value ?? ''
    const columns = (operator.column_indexes ?? []).map(
      ({ index }) => operator.names?.[index] ?? '',
    )
    const need = needs.get(table) ?? { any: [], columns: new Set() }
    needs.set(table, need)
    const filters = parent?.type === 'LOGICAL_FILTER' ? (parent.expressions ?? []) : []
    need.any.push({ all: filters.map((filter) => parseCondition(filter, columns)) })
    for (const column of columns) need.columns.add(column)
  }
  visit(root, undefined)
  const top = belowProjections(root)
  const hasLimit =
    top.type === 'LOGICAL_LIMIT' &&
    top.limit_val?.type === 'CONSTANT_VALUE' &&
    top.offset_val?.type === 'UNSET'
  const body = (hasLimit ? top.children?.[0] : undefined) ?? top
  return {
    needOf(table) {
      const need = needs.get(table)
      return need && { condition: { any: need.any }, columns: need.columns }
    },
    isRowWise: isRowWise(body),
    limit: hasLimit ? Number(top.limit_val?.constant_integer) : Infinity,
    isUnfiltered: isScan(belowProjections(body)),
    text,
  }
}

/** Some operators cannot be serialized, and a NaN among the constants is not JSON. */
function parseRoot(text: string): Operator | undefined {
  return unlessThrown(() => (parseJson(text) as { plans?: Operator[] }).plans?.[0])
}

const isScan = ({ type, name }: Operator): boolean =>
  type === 'LOGICAL_GET' && name === SCAN_FUNCTION

function belowProjections(operator: Operator): Operator {
  const child = operator.type === 'LOGICAL_PROJECTION' ? operator.children?.[0] : undefined
  return child === undefined ? operator : belowProjections(child)
}

function isRowWise(operator: Operator): boolean {
  const { type, children = [], setop_all: isAll } = operator
  const passesRows =
    ['LOGICAL_PROJECTION', 'LOGICAL_FILTER', 'LOGICAL_UNNEST'].includes(type) ||
    (type === 'LOGICAL_UNION' && isAll === true)
  return isScan(operator) || (passesRows && children.every(isRowWise))
}

function parseCondition(expression: Expression, columns: readonly string[]): Condition {
  const { type, children = [], left, right, input } = expression
  const compare = (
    subject: Expression | undefined,
    operator: Comparison['operator'],
    constant: Expression | undefined,
  ): Condition =>
    (subject && constant && comparison(subject, operator, constant, columns)) ?? EVERYTHING
  if (type === 'CONJUNCTION_AND')
    return { all: children.map((child) => parseCondition(child, columns)) }
  if (type === 'CONJUNCTION_OR')
    return { any: children.map((child) => parseCondition(child, columns)) }
  if (type === 'COMPARE_IN')
    return { any: children.slice(1).map((child) => compare(children[0], '=', child)) }
  if (type === 'COMPARE_BETWEEN') {
    const { lower, upper, lower_inclusive: hasLower, upper_inclusive: hasUpper } = expression
    return {
      all: [
        compare(input, hasLower === true ? '>=' : '>', lower),
        compare(input, hasUpper === true ? '<=' : '<', upper),
      ],
    }
  }
  const operator = OPERATORS[type]
  return operator === undefined
    ? EVERYTHING
    : { all: [compare(left, operator, right), compare(right, MIRRORED[operator], left)] }
}

function comparison(
  subject: Expression,
  operator: Comparison['operator'],
  constant: Expression,
  columns: readonly string[],
): Condition | undefined {
  const value = constant.type === 'VALUE_CONSTANT' ? constant.value?.value : undefined
  const type = constant.value?.type.id ?? ''
  if (
    !COMPARABLE.has(type) ||
    value === undefined ||
    (typeof value === 'string') !== (type === 'VARCHAR')
  )
    return undefined
  const isCast = subject.type === 'OPERATOR_CAST'
  const reference = isCast ? subject.child : subject
  const column = reference?.type === 'BOUND_REF' ? columns[reference.index ?? -1] : undefined
  if (column === undefined) return undefined
  // The time zone is UTC, so these casts keep a time, or take its day.
  const isOfTime =
    isCast && ['TIMESTAMP', 'TIMESTAMP WITH TIME ZONE'].includes(reference?.return_type?.id ?? '')
  const isComparable = !isCast || (isOfTime && type.startsWith('TIMESTAMP'))
  if (isComparable) return { column, operator, value: value as Comparison['value'] }
  if (!isOfTime || type !== 'DATE') return undefined
  const start = BigInt(value as number) * DAY_MICROS
  const from: Comparison = {
    column,
    operator: '>=',
    value: operator === '>' ? start + DAY_MICROS : start,
  }
  const before: Comparison = {
    column,
    operator: '<',
    value: operator === '<' ? start : start + DAY_MICROS,
  }
  return operator === '=' ? { all: [from, before] } : operator.startsWith('>') ? from : before
}
