// DuckDB does not pass filters to the table functions of its C API. But its optimizer moves them
// next to the scans, with names resolved and constants folded, and the optimized plan can be read
// as JSON. Such a function cannot be in that JSON, so each table has a stand-in while the query is
// planned. A filter that is not understood only means that more is read.
import type { DuckDBConnection, DuckDBType } from '@duckdb/node-api'
import { unlessThrown } from '@samsa/stdx'
import { parseJson } from '@samsa/values'
import type { Comparison, Condition } from '../calls.ts'
import { quotedName, quotedText, serialized, walkNodes } from './database.ts'

/** Begins the name of the one column that the source of a stand-in has. */
const STAND_IN = 'samsa table '
const ROW = Symbol('row')
const EVERYTHING: Condition = { all: [] }

/** What all scans of one table need together. */
export interface Need {
  readonly condition: Condition
  /** Undefined for all. It may have columns that only another table needs. */
  readonly columns?: ReadonlySet<string>
}

export interface Plan {
  /** By the name that `selectStandIn` got. Undefined for a table that is not read. */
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
  readonly qname?: { readonly path: readonly string[] }
  readonly return_type?: { readonly id: string }
  readonly value?: { readonly type: { readonly id: string }; readonly value?: unknown }
  readonly children?: readonly Expression[]
  readonly function_data?: {
    readonly lower_inclusive?: boolean
    readonly upper_inclusive?: boolean
  }
}

/** What a value is: a column of the table by its name, the struct of all, or something else. */
type Origin = string | typeof ROW | undefined

interface Scan {
  readonly table: string
  readonly columns: readonly string[]
  readonly conditions: Condition[]
  /** Only known through projections, and filters that keep all their columns. */
  readonly outputs?: readonly Origin[] | undefined
}

interface StructInfo {
  readonly child_types?: readonly { readonly first: string }[]
}

interface Operator {
  readonly type: string
  readonly children?: readonly Operator[]
  readonly expressions?: readonly Expression[]
  readonly names?: readonly string[]
  readonly parameters?: readonly { readonly type: { readonly type_info?: StructInfo } }[]
  readonly projection_map?: readonly number[]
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

/**
 * A query with these columns, of whose values the optimizer knows nothing. They are the fields of one
 * struct, since `repeat` is a source that can be serialized and takes no filters in.
 */
export function selectStandIn(
  table: string,
  columns: readonly { readonly name: string; readonly type: DuckDBType }[],
): string {
  const row = quotedName(STAND_IN + table)
  const fields = columns.map(
    ({ name, type }) => `${quotedName(name)} ${type.alias ?? String(type)}`,
  )
  const cells = columns.map(
    ({ name }) => `struct_extract(${row}, ${quotedText(name)}) as ${quotedName(name)}`,
  )
  return `select ${cells.join(', ')} from repeat(null::struct(${fields.join(', ')}), 1000000) t(${row})`
}

/** The tables of the query must be views of `selectStandIn`. */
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
  const extracted = new Set(walkNodes<Expression>(root).map(extractedField))
  for (const scan of findScans(root)) {
    const need = needs.get(scan.table) ?? { any: [], columns: new Set() }
    needs.set(scan.table, need)
    need.any.push({ all: scan.conditions })
    for (const name of scan.columns) if (extracted.has(name)) need.columns.add(name)
  }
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

const isScan = ({ type, names }: Operator): boolean =>
  type === 'LOGICAL_GET' && names?.[0]?.startsWith(STAND_IN) === true

/** DuckDB leaves a filter that can throw, as one with a cast, above the projection of a stand-in. */
function findScans(operator: Operator): Scan[] {
  const { type, children = [], expressions = [], projection_map: kept = [] } = operator
  if (isScan(operator)) {
    const table = operator.names?.[0]?.slice(STAND_IN.length) ?? ''
    const fields = operator.parameters?.[0]?.type.type_info?.child_types ?? []
    return [{ table, columns: fields.map(({ first }) => first), conditions: [], outputs: [ROW] }]
  }
  return children.flatMap(findScans).map(({ outputs: inputs, ...scan }) => {
    if (inputs !== undefined && type === 'LOGICAL_PROJECTION')
      return { ...scan, outputs: expressions.map((expression) => originOf(expression, inputs)) }
    if (inputs === undefined || type !== 'LOGICAL_FILTER') return scan
    const conditions = expressions.map((filter) => parseCondition(filter, inputs))
    const outputs = kept.length === 0 ? inputs : undefined
    return { ...scan, conditions: [...scan.conditions, ...conditions], outputs }
  })
}

function originOf(expression: Expression | undefined, inputs: readonly Origin[]): Origin {
  if (expression === undefined) return undefined
  if (expression.type === 'BOUND_REF') return inputs[expression.index ?? -1]
  return originOf(expression.children?.[0], inputs) === ROW ? extractedField(expression) : undefined
}

/** The name of the field that an expression takes from a struct. */
function extractedField({ qname, children }: Expression): string | undefined {
  if (qname?.path.at(-1) !== 'struct_extract') return undefined
  return String(children?.[1]?.value?.value)
}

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

function parseCondition(
  { type, children = [], function_data: data }: Expression,
  inputs: readonly Origin[],
): Condition {
  const parseAll = (): Condition[] => children.map((child) => parseCondition(child, inputs))
  const compare = (
    subject: Expression | undefined,
    operator: Comparison['operator'],
    constant: Expression | undefined,
  ): Condition =>
    (subject && constant && comparison(subject, operator, constant, inputs)) ?? EVERYTHING
  if (type === 'CONJUNCTION_AND') return { all: parseAll() }
  if (type === 'CONJUNCTION_OR') return { any: parseAll() }
  if (type === 'COMPARE_IN')
    return { any: children.slice(1).map((child) => compare(children[0], '=', child)) }
  if (type === 'COMPARE_BETWEEN') {
    const [input, lower, upper] = children
    return {
      all: [
        compare(input, data?.lower_inclusive === false ? '>' : '>=', lower),
        compare(input, data?.upper_inclusive === false ? '<' : '<=', upper),
      ],
    }
  }
  const [operator, [left, right]] = [OPERATORS[type], children]
  return operator === undefined
    ? EVERYTHING
    : { all: [compare(left, operator, right), compare(right, MIRRORED[operator], left)] }
}

function comparison(
  subject: Expression,
  operator: Comparison['operator'],
  constant: Expression,
  inputs: readonly Origin[],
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
  const reference = isCast ? subject.children?.[0] : subject
  const column = originOf(reference, inputs)
  if (typeof column !== 'string') return undefined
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
