import type { FileRange } from './network.ts'

/**
 * Named, immutable byte strings outside the node: a folder or an S3 bucket. A key is a path with
 * `/` between its names; no name is empty, `.` or `..`. Every method rejects with an
 * ObjectStoreError if the store fails.
 */
export interface ObjectStore {
  /** Identifies the store in messages. It holds no secret. */
  readonly url: string
  /**
   * Creates or replaces an object. Readers see all of it or none of it, and it is durable when the
   * promise resolves. The content must not change, and its file must stay open, until the promise
   * settles.
   */
  put(key: string, content: Uint8Array | FileRange): Promise<void>
  /**
   * Returns the object or a range of it, or undefined if there is no such object. A range is cut at
   * the end of the object. The result may use the memory of `spare`, if that is large enough.
   */
  get(key: string, range?: ByteRange, spare?: Uint8Array): Promise<Uint8Array | undefined>
  /** Returns the objects whose keys start with `prefix`, sorted by key. */
  list(prefix: string): Promise<ListedObject[]>
  /** Succeeds also if there is no such object. */
  delete(key: string): Promise<void>
  /** Ends the connections. Calls in progress may fail. */
  close(): void
}

export interface ByteRange {
  readonly position: number
  readonly length: number
}

export interface ListedObject {
  readonly key: string
  readonly sizeBytes: number
}

/** The message names the action, the object and the cause. */
export class ObjectStoreError extends Error {
  override readonly name = 'ObjectStoreError'
  /** Whether a later attempt may succeed, in contrast to a rejection. */
  isTransient = false
}
