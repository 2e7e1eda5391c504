// A task cannot wait for a repartition topic that it feeds itself. See ADR 0081.
import { isTable, listSteps } from './plan.ts'
import type { Step } from './plan.ts'

/** An internal topic, by the steps that write and read it. */
interface Link {
  readonly from: Step
  readonly to: Step
}

/** For each step, all steps of its sub-topology. */
type Subtopologies = ReadonlyMap<Step, readonly Step[]>

/** Whether a cycle of sub-topologies can bring records to a window or a stream's join out of order. */
export function hasHarmfulCycle(last: Step): boolean {
  const steps = listSteps(last)
  const homes = findSubtopologies(steps)
  const repartitions = steps.flatMap((step) =>
    'input' in step && movesRecords(step) ? { from: step.input, to: step } : [],
  )
  const links = [...repartitions, ...steps.flatMap(foreignKeyLinks)]
  const timed = steps.filter(dependsOnTime)
  // Later tasks can wait for a foreign-key join, whose own cycle is unavoidable.
  return (
    timed.some((step) => isOnCycle(step, links, homes)) ||
    new Set(timed.flatMap(listSteps)).values().some((step) => isOnCycle(step, repartitions, homes))
  )
}

export function movesRecords(step: Step): boolean {
  return step.kind === 'aggregate' ? !step.isInPlace : step.kind === 'repartition'
}

function dependsOnTime(step: Step): boolean {
  if (step.kind === 'aggregate') return step.window !== undefined
  return step.kind === 'join' && !isTable(step)
}

function foreignKeyLinks(step: Step): Link[] {
  if (step.kind !== 'join' || step.foreignKey === undefined) return []
  return [
    { from: step.left, to: step.right },
    { from: step.right, to: step },
  ]
}

function findSubtopologies(steps: readonly Step[]): Subtopologies {
  const neighbours = (step: Step): Step[] => {
    if (step.kind === 'read')
      return steps.filter((read) => read.kind === 'read' && read.source.topic === step.source.topic)
    if (step.kind === 'join') return step.foreignKey ? [step.left] : [step.left, step.right]
    return movesRecords(step) ? [] : [step.input]
  }
  const homes = new Map<Step, Step[]>()
  for (const step of steps) {
    const home = [step, ...new Set(neighbours(step).flatMap((other) => homes.get(other) ?? []))]
    for (const member of home) homes.set(member, home)
  }
  return homes
}

function isOnCycle(step: Step, links: readonly Link[], homes: Subtopologies): boolean {
  const readersOf = (writer: Step): Step[] =>
    links.filter(({ from }) => homes.get(from) === homes.get(writer)).map(({ to }) => to)
  const reached = new Set(readersOf(step))
  for (const reader of reached) for (const later of readersOf(reader)) reached.add(later)
  return reached.values().some((reader) => homes.get(reader) === homes.get(step))
}
