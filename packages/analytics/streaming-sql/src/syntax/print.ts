import { printType } from '../types/sql-type.ts'
import type { Expression, Literal } from './expression.ts'
import { RESERVED_WORDS } from './keywords.ts'

/** Prints a name, in back quotes if it would be read as something else without them. */
export function printName(name: string): string {
  const isPlain = /^[A-Z_][A-Z\d_]*$/.test(name) && !RESERVED_WORDS.has(name)
  return isPlain ? name : `\`${name.replaceAll('`', '``')}\``
}

export function printString(text: string): string {
  return `'${text.replaceAll("'", "''")}'`
}

/** Prints an expression so that it parses to the same tree. Equal trees give equal texts. */
export function printExpression(node: Expression): string {
  switch (node.kind) {
    case 'literal':
      return printLiteral(node)
    case 'column':
      if (node.isResolved) return node.name
      return (node.source === undefined ? '' : `${printName(node.source)}.`) + printName(node.name)
    case 'parameter':
      return printName(node.name)
    case 'time-unit':
      return node.unit
    case 'call': {
      const isCountOfRows = node.name === 'COUNT' && node.arguments.length === 0
      return `${printName(node.name)}(${isCountOfRows ? '*' : list(node.arguments)})`
    }
    case 'arithmetic':
    case 'comparison':
    case 'logic':
      return `${operand(node.left)} ${node.operator} ${operand(node.right)}`
    case 'sign':
      return node.operand.kind === 'literal'
        ? `${node.operator}(${printLiteral(node.operand)})`
        : node.operator + operand(node.operand)
    case 'not':
      return `NOT ${operand(node.operand)}`
    case 'is-null':
      return `${operand(node.operand)} IS NULL`
    case 'between':
      return `${operand(node.operand)} BETWEEN ${operand(node.low)} AND ${operand(node.high)}`
    case 'in':
      return `${operand(node.operand)} IN (${list(node.items)})`
    case 'like': {
      const escape = node.escape === undefined ? '' : ` ESCAPE ${printString(node.escape)}`
      return `${operand(node.operand)} LIKE ${operand(node.pattern)}${escape}`
    }
    case 'case':
      return printCase(node)
    case 'cast':
      return `CAST(${printExpression(node.operand)} AS ${printType(node.type)})`
    case 'field':
      return `${operand(node.operand)}->${printName(node.name)}`
    case 'subscript': {
      const base = operand(node.operand)
      return `${base === 'ARRAY' ? '`ARRAY`' : base}[${printExpression(node.index)}]`
    }
    case 'array':
      return `ARRAY[${list(node.items)}]`
    case 'map':
      return `MAP(${assignments(node.entries, ({ key }) => printExpression(key))})`
    case 'struct':
      return `STRUCT(${assignments(node.fields, ({ name }) => printName(name))})`
    case 'lambda':
      return `(${node.parameters.map(printName).join(', ')}) => ${printExpression(node.body)}`
  }
}

const OPERATIONS: ReadonlySet<Expression['kind']> = new Set([
  'arithmetic',
  'comparison',
  'logic',
  'sign',
  'not',
  'is-null',
  'between',
  'in',
  'like',
] as const)

function operand(node: Expression): string {
  return OPERATIONS.has(node.kind) ? `(${printExpression(node)})` : printExpression(node)
}

function list(nodes: readonly Expression[]): string {
  return nodes.map(printExpression).join(', ')
}

function assignments<Item extends { readonly value: Expression }>(
  items: readonly Item[],
  printTarget: (item: Item) => string,
): string {
  return items.map((item) => `${printTarget(item)} := ${printExpression(item.value)}`).join(', ')
}

function printLiteral({ type, text }: Literal): string {
  if (type === 'STRING') return printString(text)
  if (type === 'NULL') return 'NULL'
  return type === 'DECIMAL' && !text.includes('.') ? `${text}.` : text.toUpperCase()
}

function printCase(node: Expression & { kind: 'case' }): string {
  const branches = node.branches.map(
    ({ when, result }) => `WHEN ${printExpression(when)} THEN ${printExpression(result)}`,
  )
  const subject = node.operand ? [printExpression(node.operand)] : []
  const otherwise = node.otherwise ? ['ELSE', printExpression(node.otherwise)] : []
  return ['CASE', ...subject, ...branches, ...otherwise, 'END'].join(' ')
}
