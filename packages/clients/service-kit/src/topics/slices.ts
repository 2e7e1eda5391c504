import { sleep } from '@samsa/ports'
import type { Clock } from '@samsa/ports'
import { SHARE_MS } from '@samsa/wire'

const ITEMS_PER_CLOCK_READ = 32

/** Visits all items, and lets other clients run between slices of the work. */
export async function inSlices<T>(
  clock: Clock,
  items: Iterable<T>,
  visit: (item: T) => void,
): Promise<void> {
  let count = 0
  let endMs = clock.monotonicMs() + SHARE_MS
  for (const item of items) {
    visit(item)
    count++
    if (count % ITEMS_PER_CLOCK_READ !== 0 || clock.monotonicMs() < endMs) continue
    await sleep(clock, 0)
    endMs = clock.monotonicMs() + SHARE_MS
  }
}
