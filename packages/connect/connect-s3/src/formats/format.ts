import { isDeepStrictEqual } from 'node:util'
import { perSchema } from '@samsa/connect'
import type { Schema, SinkRecord, Value } from '@samsa/connect'

/** The contents of one object. Equal values give equal bytes. */
export interface FileWriter {
  readonly extension: string
  /** Whether values of this schema can be in the same object. */
  accepts(schema: Schema | null): boolean
  /**
   * Encodes a value, or throws DataError. The result appends it, and returns about how many bytes
   * of memory it takes. A key comes without its `record`.
   */
  prepare(schema: Schema | null, value: Value, record?: SinkRecord): () => number
  /** Can be called again. */
  finish(): Uint8Array
}

/**
 * Starts an object whose first value has this schema. Throws DataError if the format cannot hold
 * it.
 */
export type Format = (schema: Schema | null) => FileWriter

/**
 * Compares by content, because the identity of a schema differs when records are delivered again.
 */
export function acceptsOnly(schema: Schema): FileWriter['accepts'] {
  const isEqual = perSchema((other: Schema) => isDeepStrictEqual(schema, other))
  return (other) => other === schema || (other !== null && isEqual(other))
}

const BLOCK_BYTES = 64 * 1024

/** Joins small pieces into blocks, which are outside the heap. */
export class Blocks {
  readonly #seal: (bytes: Buffer, pieces: number) => Buffer
  readonly #sealed: Buffer[] = []
  #pieces: Uint8Array[] = []
  #bytes = 0

  constructor(seal: (bytes: Buffer, pieces: number) => Buffer = (bytes) => bytes) {
    this.#seal = seal
  }

  /** Returns the length of the piece. */
  add(piece: Uint8Array): number {
    this.#pieces.push(piece)
    this.#bytes += piece.length
    if (this.#bytes >= BLOCK_BYTES) this.all()
    return piece.length
  }

  /** Ends the current block. */
  all(): readonly Buffer[] {
    if (this.#pieces.length > 0)
      this.#sealed.push(this.#seal(Buffer.concat(this.#pieces), this.#pieces.length))
    this.#pieces = []
    this.#bytes = 0
    return this.#sealed
  }
}
