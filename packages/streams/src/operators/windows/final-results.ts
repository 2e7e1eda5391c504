import type { OperatorContext } from '../../processor/processor.ts'
import type { StreamRecord, Windowed } from '../../processor/record.ts'
import type { Rows } from '../../state/store.ts'
import { derived } from '../operator.ts'
import { change } from '../table-store.ts'
import type { Row } from '../table-store.ts'
import { throttle, WINDOW_EMIT_INTERVAL } from '../time.ts'

/** Windows by their position, which is their start, or the end of a session. */
export interface ClosingWindows {
  readonly name: string
  retainFrom(positionMs: number): void
  fetchRetained(fromMs: number, toMs: number): Rows<Windowed<unknown>, Row>
}

/**
 * Returns a function that forwards the windows that have closed since its last call (KIP-825). A window is closed once the close time is `lagMs`
 * past its position; positions are multiples of `stepMs`. Unlike Java's, the store keeps a window beyond its retention until it has been forwarded.
 */
export function finalResults(
  context: OperatorContext,
  windows: ClosingWindows,
  lagMs: number,
  stepMs = 1,
): (trigger: StreamRecord, closeTimeMs: number) => void {
  const emitted = context.sensor('window-aggregate-final-emit')
  // Windows on a grid need only one scan for each step, so their results are not held back.
  const isDue = throttle(context, WINDOW_EMIT_INTERVAL, stepMs > 1 ? 0 : undefined)
  const firstOpen = (closeTimeMs: number): number => Math.max(0, Math.ceil((closeTimeMs - lagMs + 1) / stepMs) * stepMs)
  let fromMs = firstOpen(context.processorMetadata.get(windows.name) ?? -1)
  windows.retainFrom(fromMs)
  return (trigger, closeTimeMs) => {
    if (!isDue() || closeTimeMs - lagMs < fromMs) return
    for (const { key, value: row } of windows.fetchRetained(fromMs, closeTimeMs - lagMs)) {
      emitted.record()
      context.forward(derived(trigger, key, change(row.value, null), row.timestamp))
    }
    context.processorMetadata.set(windows.name, closeTimeMs)
    fromMs = firstOpen(closeTimeMs)
    windows.retainFrom(fromMs)
  }
}
