import { mapChildren } from '../syntax/expression.ts'
import type { Expression } from '../syntax/expression.ts'
import { parseIsoTimestamp } from '../types/time-text.ts'
import { atPlanning } from './compiled.ts'

const TIME_COLUMNS = new Set(['ROWTIME', 'WINDOWSTART', 'WINDOWEND'])

/**
 * Replaces each string that is compared with ROWTIME, WINDOWSTART or WINDOWEND by its milliseconds.
 * It goes by those names, so it has to run before columns are renamed.
 */
export function convertTimeLiterals(node: Expression): Expression {
  const isTimeComparison = subjectsOf(node).some(
    (subject) => subject.kind === 'column' && TIME_COLUMNS.has(subject.name),
  )
  return mapChildren(node, isTimeComparison ? toMilliseconds : convertTimeLiterals)
}

function subjectsOf(node: Expression): Expression[] {
  if (node.kind === 'comparison') return [node.left, node.right]
  return node.kind === 'between' ? [node.operand] : []
}

function toMilliseconds(node: Expression): Expression {
  if (node.kind !== 'literal' || node.type !== 'STRING') return convertTimeLiterals(node)
  const ms = atPlanning(node, () => parseIsoTimestamp(node.text))
  return { ...node, type: 'BIGINT', text: String(ms) }
}
