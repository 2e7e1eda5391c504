import { availableParallelism } from 'node:os'
import type { Clock } from '@samsa/ports'
import { OWNER_KEY } from '../config/owner.ts'
import type { Supervision } from '../config/worker-config.ts'
import type { TaskSpec } from '../task/calls.ts'
import { TaskThread } from './task-thread.ts'

/** Each costs 12 MiB or more, also when it is idle. */
const DEFAULT_MAX_THREADS = 4

/** The threads that the tasks of a worker share. Tasks of different owners never do. */
export class SharedThreads {
  readonly #clock: Clock
  readonly #firstThreads: number
  /** With the owner and the limits that their tasks have in common. */
  readonly #threads = new Map<TaskThread, string>()

  /** `firstThreads` start before two tasks share one. More start when these are busy. */
  constructor(clock: Clock, firstThreads: number | null) {
    this.#clock = clock
    this.#firstThreads = firstThreads ?? Math.min(availableParallelism(), DEFAULT_MAX_THREADS)
  }

  /** The caller adds the task in this turn. The tasks of one connector are kept apart. */
  choose(
    { connectorName, properties }: Pick<TaskSpec, 'connectorName' | 'properties'>,
    limits: Supervision,
  ): TaskThread {
    const key = [
      properties[OWNER_KEY],
      limits['task.heap.max.mb'],
      limits['task.memory.max.mb'],
    ].join()
    const siblings = ({ connectors }: TaskThread): number =>
      connectors.filter((name) => name === connectorName).length
    const open = [...this.#threads.keys()]
      .filter((thread) => this.#threads.get(thread) === key && thread.hasRoom)
      .sort((a, b) => siblings(a) - siblings(b) || a.connectors.length - b.connectors.length)
    if (open[0] !== undefined && open.length >= this.#firstThreads) return open[0]
    const thread = new TaskThread(limits, this.#clock)
    this.#threads.set(thread, key)
    void thread.emptied.then(() => this.#threads.delete(thread))
    return thread
  }
}
