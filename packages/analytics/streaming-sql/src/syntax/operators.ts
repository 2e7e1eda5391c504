import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import { mapChildren } from './expression.ts'
import type { Expression } from './expression.ts'

/** An operator with a higher number binds more tightly. */
export const PRECEDENCE = { OR: 1, AND: 2, '||': 5, '+': 6, '-': 6, '*': 7, '/': 7, '%': 7 }

/** An operator and the operand after it. */
export interface Link {
  readonly at: Position
  readonly operator: keyof typeof PRECEDENCE
  readonly right: Expression
}

/** Everything that works on expressions is recursive, so their height has a limit. */
const MAX_HEIGHT = 500

/** Makes a tree of a chain such as `a + b * c`. Equal operators apply from left to right. */
export function foldChain(first: Expression, links: readonly Link[]): Expression {
  let next = 0
  const fold = (start: Expression, above: number): Expression => {
    let left = start
    for (let link = links[next]; link && PRECEDENCE[link.operator] > above; link = links[next]) {
      next++
      left = combine(left, { ...link, right: fold(link.right, PRECEDENCE[link.operator]) })
    }
    return left
  }
  return fold(first, 0)
}

function combine(left: Expression, { at, operator, right }: Link): Expression {
  if (operator === '||') return { kind: 'call', name: 'CONCAT', arguments: [left, right], at }
  if (operator === 'AND' || operator === 'OR') return { kind: 'logic', operator, left, right, at }
  return { kind: 'arithmetic', operator, left, right, at }
}

export function checkHeight(root: Expression): void {
  let level = [root]
  for (let height = 0; level.length > 0; height++) {
    if (height > MAX_HEIGHT) {
      throw new SqlError(`The expression has a chain of more than ${MAX_HEIGHT} operators.`, {
        at: root.at,
        suggestion: 'Use IN for a list of values, or group the operands with parentheses.',
      })
    }
    const below: Expression[] = []
    const collect = (child: Expression): Expression => {
      below.push(child)
      return child
    }
    for (const node of level) mapChildren(node, collect)
    level = below
  }
}
