import { BufferPool } from './buffer-pool.ts'

/** A pool that never reuses memory, so that a response may refer to its frame. */
export class OwnedMemory extends BufferPool {
  override take(minBytes: number): Uint8Array {
    return Buffer.allocUnsafeSlow(minBytes)
  }
  override give(): void {}
  copy(frame: Uint8Array): Uint8Array {
    return Buffer.from(frame)
  }
}

/** Smaller frames come from Node's own pool, which is as cheap. */
const REUSED_BYTES = 4096

/**
 * One buffer for all responses of a connection. A new buffer for each long response costs page faults and garbage collections. The buffer is held weakly,
 * so a connection that becomes idle does not keep it.
 */
export class ReusedMemory extends OwnedMemory {
  #buffer: WeakRef<Uint8Array> | undefined

  override take(minBytes: number): Uint8Array {
    const last = this.#buffer?.deref()
    if (last !== undefined && last.byteLength >= minBytes) return last
    const buffer = super.take(2 ** Math.ceil(Math.log2(minBytes)))
    this.#buffer = new WeakRef(buffer)
    return buffer
  }

  override copy(frame: Uint8Array): Uint8Array {
    if (frame.byteLength < REUSED_BYTES) return super.copy(frame)
    const copy = this.take(frame.byteLength).subarray(0, frame.byteLength)
    copy.set(frame)
    return copy
  }
}
