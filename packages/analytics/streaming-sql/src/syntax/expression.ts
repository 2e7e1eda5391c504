// Expressions are plain data, because plans store them as JSON. Names are as they are compared:
// those without quotes are already in upper case.
import type { Position } from '../sql-error.ts'
import type { SqlType } from '../types/sql-type.ts'

/** Nodes that the parser makes have a position. Those in a plan do not. */
export interface Located {
  readonly at?: Position
}

export type TimeUnit = 'MILLISECONDS' | 'SECONDS' | 'MINUTES' | 'HOURS' | 'DAYS'
export type ArithmeticOperator = '+' | '-' | '*' | '/' | '%'
export type ComparisonOperator =
  | '='
  | '<>'
  | '<'
  | '<='
  | '>'
  | '>='
  | 'IS DISTINCT FROM'
  | 'IS NOT DISTINCT FROM'

/** `text` is a string without its quotes, `true` or `false`, or a number with its sign. */
export interface Literal extends Located {
  readonly kind: 'literal'
  readonly type: 'NULL' | 'BOOLEAN' | 'INTEGER' | 'BIGINT' | 'DECIMAL' | 'DOUBLE' | 'STRING'
  readonly text: string
}

export interface ColumnReference extends Located {
  readonly kind: 'column'
  readonly name: string
  /** The name or alias before the dot. */
  readonly source?: string
  /** The planner has replaced the name by an id, which has its quotes and its source already. */
  readonly isResolved?: true
}

/** `COUNT(*)` has no arguments. `a || b` is a call of CONCAT. */
export interface Call extends Located {
  readonly kind: 'call'
  readonly name: string
  readonly arguments: readonly Expression[]
}

export interface When {
  readonly when: Expression
  readonly result: Expression
}

type Binary<Kind, Operator> = {
  readonly kind: Kind
  readonly operator: Operator
  readonly left: Expression
  readonly right: Expression
}

/** NOT BETWEEN, NOT IN, NOT LIKE and IS NOT NULL are a `not` around the plain form. */
export type Expression =
  | Literal
  | ColumnReference
  | Call
  | (Located &
      Readonly<
        | Binary<'arithmetic', ArithmeticOperator>
        | Binary<'comparison', ComparisonOperator>
        | Binary<'logic', 'AND' | 'OR'>
        | { kind: 'sign'; operator: '+' | '-'; operand: Expression }
        | { kind: 'not'; operand: Expression }
        | { kind: 'is-null'; operand: Expression }
        | { kind: 'between'; operand: Expression; low: Expression; high: Expression }
        | { kind: 'in'; operand: Expression; items: readonly Expression[] }
        | { kind: 'like'; operand: Expression; pattern: Expression; escape?: string }
        | { kind: 'case'; operand?: Expression; branches: readonly When[]; otherwise?: Expression }
        | { kind: 'cast'; operand: Expression; type: SqlType }
        | { kind: 'field'; operand: Expression; name: string }
        | { kind: 'subscript'; operand: Expression; index: Expression }
        | { kind: 'array'; items: readonly Expression[] }
        | { kind: 'map'; entries: readonly { key: Expression; value: Expression }[] }
        | { kind: 'struct'; fields: readonly { name: string; value: Expression }[] }
        | { kind: 'lambda'; parameters: readonly string[]; body: Expression }
        /** A parameter of an enclosing lambda. It hides a column of the same name. */
        | { kind: 'parameter'; name: string }
        | { kind: 'time-unit'; unit: TimeUnit }
      >)

/** Returns a copy in which `change` has replaced each direct child. */
export function mapChildren(
  node: Expression,
  change: (child: Expression) => Expression,
): Expression {
  switch (node.kind) {
    case 'literal':
    case 'column':
    case 'parameter':
    case 'time-unit':
      return node
    case 'call':
      return { ...node, arguments: node.arguments.map((argument) => change(argument)) }
    case 'arithmetic':
    case 'comparison':
    case 'logic':
      return { ...node, left: change(node.left), right: change(node.right) }
    case 'sign':
    case 'not':
    case 'is-null':
    case 'cast':
    case 'field':
      return { ...node, operand: change(node.operand) }
    case 'between':
      return {
        ...node,
        operand: change(node.operand),
        low: change(node.low),
        high: change(node.high),
      }
    case 'in':
      return {
        ...node,
        operand: change(node.operand),
        items: node.items.map((item) => change(item)),
      }
    case 'like':
      return { ...node, operand: change(node.operand), pattern: change(node.pattern) }
    case 'case':
      return {
        ...node,
        ...(node.operand && { operand: change(node.operand) }),
        branches: node.branches.map(({ when, result }) => ({
          when: change(when),
          result: change(result),
        })),
        ...(node.otherwise && { otherwise: change(node.otherwise) }),
      }
    case 'subscript':
      return { ...node, operand: change(node.operand), index: change(node.index) }
    case 'array':
      return { ...node, items: node.items.map((item) => change(item)) }
    case 'map':
      return {
        ...node,
        entries: node.entries.map(({ key, value }) => ({ key: change(key), value: change(value) })),
      }
    case 'struct':
      return {
        ...node,
        fields: node.fields.map(({ name, value }) => ({ name, value: change(value) })),
      }
    case 'lambda':
      return { ...node, body: change(node.body) }
  }
}

/** Returns the expression and everything in it, each node before its children. */
export function listNodes(root: Expression): Expression[] {
  const nodes: Expression[] = []
  const visit = (node: Expression): Expression => {
    nodes.push(node)
    return mapChildren(node, visit)
  }
  visit(root)
  return nodes
}
