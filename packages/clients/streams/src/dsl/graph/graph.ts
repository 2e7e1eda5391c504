import { Heap } from '@samsa/stdx'

import type { Optimization } from '../../config/dsl-keys.ts'
import { TopologyError } from '../../errors.ts'
import type { Operator } from '../../operators/operator.ts'
import type { Blueprint, StoreDefinition } from '../../topology/blueprint.ts'
import type { SourceOptions, Topics, WithSerdes } from '../../topology/options.ts'
import { Names } from './names.ts'

/** What the rewrites and other operations need to know about a step. */
export interface Traits {
  /** What the step may change in a record. */
  readonly changes?: 'key' | 'value'
  /** The step runs a processor of the application. */
  readonly isCustom?: boolean
  readonly isMerge?: boolean
  /** A left or outer join: repartition topics upstream must not drop null keys. */
  readonly acceptsNullKeys?: boolean
  /** How long after its end a window of this aggregation can change. */
  readonly graceMs?: number | undefined
  /** The end of such a window belongs to it. */
  readonly includesEnd?: boolean | undefined
  readonly streamSource?: { readonly topics: Topics; readonly options: SourceOptions }
  /** A repartition that the application has not asked for, and that may be merged with others. */
  readonly impliedRepartition?: WithSerdes<unknown, unknown> & { readonly topic: string }
}

export interface StepDefinition extends Traits {
  /** The name of the node to which the children of the step are connected. */
  readonly name: string
  write(
    blueprint: Blueprint,
    parents: readonly string[],
    optimizations: readonly Optimization[],
  ): void
}

/**
 * One operation. It becomes nodes of the topology only when the graph is complete, because later
 * operations can change what it has to do.
 */
export interface Step extends StepDefinition {
  readonly parents: Set<Step>
  readonly children: Set<Step>
  /**
   * Steps are written in this order, as far as their parents allow. It decides the ids of
   * sub-topologies and the order of children.
   */
  order: number
}

export class Graph {
  readonly names = new Names()
  readonly steps = new Set<Step>()
  #order = 0
  isWritten = false

  add(parents: readonly Step[], definition: StepDefinition): Step {
    if (this.isWritten) throw new TopologyError(`${definition.name} cannot be added after build().`)
    const step: Step = {
      ...definition,
      parents: new Set(),
      children: new Set(),
      order: this.#order++,
    }
    this.checkOwn(parents)
    for (const parent of parents) link(parent, step)
    this.steps.add(step)
    return step
  }

  addProcessor(
    parents: readonly Step[],
    name: string,
    operator: Operator,
    stores: readonly (StoreDefinition | string)[] = [],
    traits: Traits = {},
  ): Step {
    return this.add(parents, {
      ...traits,
      name,
      write: (blueprint, names) => blueprint.addProcessor(name, operator, names, stores),
    })
  }

  /** Requires equal numbers of partitions for the topics upstream of these steps. */
  copartition(steps: readonly Step[]): void {
    this.checkOwn(steps)
    this.add([], {
      name: 'copartition',
      write: (blueprint) => blueprint.copartitioned.push(steps.map((step) => step.name)),
    })
  }

  /** A step that a second operation uses is written at the place of that operation. */
  reuse(step: Step): Step {
    step.order = this.#order++
    return step
  }

  /** Removes a step and moves its children below `heirs`. */
  remove(step: Step, heirs: readonly Step[]): void {
    for (const child of step.children) {
      for (const heir of heirs) link(heir, child)
      unlink(step, child)
    }
    for (const parent of step.parents) unlink(parent, step)
    this.steps.delete(step)
  }

  checkOwn(steps: readonly Step[]): void {
    const foreign = steps.find((step) => !this.steps.has(step))
    if (foreign !== undefined)
      throw new TopologyError(`${foreign.name} belongs to another StreamsBuilder.`)
  }

  write(blueprint: Blueprint, optimizations: readonly Optimization[]): void {
    this.isWritten = true
    const written = new Set<Step>()
    const ready = new Heap<Step>((one, other) => one.order - other.order)
    for (const step of this.steps) if (step.parents.size === 0) ready.push(step)
    for (let step = ready.pop(); step !== undefined; step = ready.pop()) {
      step.write(
        blueprint,
        [...step.parents].map((parent) => parent.name),
        optimizations,
      )
      written.add(step)
      for (const child of step.children) if (child.parents.isSubsetOf(written)) ready.push(child)
    }
  }
}

export function link(parent: Step, child: Step): void {
  parent.children.add(child)
  child.parents.add(parent)
}

export function unlink(parent: Step, child: Step): void {
  parent.children.delete(child)
  child.parents.delete(parent)
}

/** The step itself and all steps upstream or downstream of it, depth first. */
export function* reachable(
  step: Step,
  direction: 'parents' | 'children',
  seen = new Set<Step>(),
): Generator<Step, undefined> {
  if (seen.has(step)) return
  seen.add(step)
  yield step
  for (const next of step[direction]) yield* reachable(next, direction, seen)
}
