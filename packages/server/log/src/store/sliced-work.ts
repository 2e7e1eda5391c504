import type { Clock } from '@samsa/ports'
import type { DirectoryQueue } from '../queue/queue-api.ts'

/** The longest uninterrupted work on the event loop. */
const TURN_MS = 2

/** A step yields `busy` if the next one must wait a moment for a disk. */
export type Steps = Generator<'busy' | void, void>

/** Steps that last while the queue is busy. A long row of changes would hold up the appends. */
export function* whileBusy(queue: DirectoryQueue): Steps {
  while (queue.isBusy) yield 'busy'
}

/** Runs the steps in turns of `turnMs`, then calls `done`, never in the present turn. */
export function runSliced(clock: Clock, steps: Steps, done: () => void, turnMs = TURN_MS): void {
  const turn = (): void => {
    const until = clock.monotonicMs() + turnMs
    do {
      const step = steps.next()
      if (step.done === true) return done()
      if (step.value === 'busy') return void clock.after(1, turn)
    } while (clock.monotonicMs() < until)
    clock.after(0, turn)
  }
  clock.after(0, turn)
}

/** Work with one step for each item. */
export function* oneByOne<Item>(
  items: readonly Item[],
  action: (item: Item) => void,
): Generator<void, void> {
  for (const item of items) {
    action(item)
    yield
  }
}
