import type { ByteRange, Clock, FileRange, ListedObject, ObjectStore } from '@samsa/ports'
import type { NodeCondition } from '@samsa/protocol'
import { warning } from '@samsa/health'
import { messageOf } from '@samsa/stdx'
import { condition } from '../../base/node-health.ts'

/** The interval of `probe`, and the time after which one counts as failed. */
export const PROBE_MS = 10_000
/** No segment has this key. */
const PROBE_KEY = 'probe'
/** Failed work is repeated sooner, so an older failure is of work that is no longer needed. */
const FAILURE_MS = 60_000

/** An object store that remembers whether the last call of each kind has failed. */
export class WatchedStore implements ObjectStore {
  readonly url: string
  readonly #store: ObjectStore
  readonly #clock: Clock
  readonly #failures = new Map<string, { readonly reason: string; readonly atMs: number }>()
  #probeStartedMs: number | undefined

  constructor(store: ObjectStore, clock: Clock) {
    this.url = store.url
    this.#store = store
    this.#clock = clock
  }

  put(key: string, content: Uint8Array | FileRange): Promise<void> {
    return this.#watch('put', this.#store.put(key, content))
  }

  get(key: string, range?: ByteRange, spare?: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#watch('get', this.#store.get(key, range, spare))
  }

  list(prefix: string): Promise<ListedObject[]> {
    return this.#watch('list', this.#store.list(prefix))
  }

  delete(key: string): Promise<void> {
    return this.#watch('delete', this.#store.delete(key))
  }

  close(): void {
    this.#store.close()
  }

  /** Reads a missing object, so that a failure shows also while there is nothing to copy. */
  probe(): void {
    if (this.#probeStartedMs !== undefined) return
    this.#probeStartedMs = this.#clock.monotonicMs()
    const ended = (): void => void (this.#probeStartedMs = undefined)
    this.#watch('probe', this.#store.get(PROBE_KEY)).then(ended, ended)
  }

  *conditions(nodeId: number): Generator<NodeCondition> {
    const nowMs = this.#clock.monotonicMs()
    const waitedMs = nowMs - (this.#probeStartedMs ?? nowMs)
    const reason =
      waitedMs >= PROBE_MS
        ? `it has not responded for ${Math.round(waitedMs / 1000)} s`
        : this.#failures.values().find(({ atMs }) => nowMs - atMs < FAILURE_MS)?.reason
    if (reason === undefined) return
    yield condition(
      'object-store',
      warning(
        `The object store ${this.url} fails for broker ${nodeId}: ${reason}`,
        'Segments stay on the disk, and those in the store may not be readable. Check the store, its credentials and the network. See docs/operate/tiered-storage.md.',
      ),
    )
  }

  async #watch<Result>(kind: string, call: Promise<Result>): Promise<Result> {
    try {
      const result = await call
      this.#failures.delete(kind)
      return result
    } catch (error) {
      this.#failures.set(kind, { reason: messageOf(error), atMs: this.#clock.monotonicMs() })
      throw error
    }
  }
}
