import type { Clock } from '@samsa/ports'

/** The longest uninterrupted work on the event loop. */
const TURN_MS = 2

/** Runs the steps in turns of `turnMs`, then calls `done`, never in the present turn. */
export function runSliced(
  clock: Clock,
  steps: Generator<void, void>,
  done: () => void,
  turnMs = TURN_MS,
): void {
  const turn = (): void => {
    const until = clock.monotonicMs() + turnMs
    do {
      if (steps.next().done === true) return done()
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
