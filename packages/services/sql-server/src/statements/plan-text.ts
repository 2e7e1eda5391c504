import { printExpression } from '@samsa/streaming-sql'
import type { QueryPlan } from '@samsa/streaming-sql'

type Step = QueryPlan['step']
type Computed = Extract<Step, { kind: 'project' }>['columns']

/** A line for each step, with its inputs indented below it. */
export function printPlan({ step, sink }: QueryPlan): string {
  const lines = printTree(step)
  return (sink ? [`WRITE ${sink.name}`, ...indented(lines)] : lines).join('\n')
}

function printTree(step: Step): string[] {
  if (step.kind === 'read') return [printStep(step)]
  const inputs = step.kind === 'join' ? [step.left, step.right] : [step.input]
  return [printStep(step), ...indented(inputs.flatMap(printTree))]
}

function indented(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`)
}

function printStep(step: Step): string {
  const list = (columns: Computed): string =>
    columns.map(({ expression }) => printExpression(expression)).join(', ')
  switch (step.kind) {
    case 'read':
      return `READ ${step.source.kind} ${step.source.name}`
    case 'filter':
      return `FILTER ${printExpression(step.condition)}`
    case 'project':
      return `PROJECT ${step.columns.map(({ name }) => name).join(', ')}`
    case 'explode':
      return `EXPLODE ${list(step.calls)}`
    case 'rekey':
      return `KEY BY ${step.keys.map((key) => printExpression(key)).join(', ')}`
    case 'repartition':
      return `REPARTITION into ${step.partitions}`
    case 'aggregate': {
      const window = step.window ? ` in ${step.window.type} windows` : ''
      return `AGGREGATE ${list(step.calls)} by ${list(step.keys)}${window}`
    }
    case 'join':
      return `${step.type} JOIN${step.foreignKey ? ` by ${printExpression(step.foreignKey)}` : ''}`
  }
}
