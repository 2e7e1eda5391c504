/** How many batches are remembered for duplicates: Kafka's limit of requests in flight. */
export const BATCHES_KEPT = 5

export interface BatchMetadata {
  readonly lastSequence: number
  readonly lastOffset: number
  readonly offsetDelta: number
  readonly timestampMs: number
}

const NO_BATCHES: readonly BatchMetadata[] = []

/**
 * A partition's state for one producer id (Kafka's ProducerStateEntry). -1 means "none" in every
 * number. It is a working copy: `ProducerTable` stores the state.
 */
export class ProducerEntry {
  readonly producerId: number
  producerEpoch = -1
  coordinatorEpoch = -1
  lastTimestampMs = -1
  /** First offset of the open transaction. */
  transactionStart = -1
  /** The oldest first. */
  batches = NO_BATCHES

  constructor(producerId: number) {
    this.producerId = producerId
  }

  /** The same data without the remembered batches: the start of an append's working copy. */
  withoutBatches(): ProducerEntry {
    const copy = new ProducerEntry(this.producerId)
    copy.producerEpoch = this.producerEpoch
    copy.coordinatorEpoch = this.coordinatorEpoch
    copy.lastTimestampMs = this.lastTimestampMs
    copy.transactionStart = this.transactionStart
    return copy
  }

  get isEmpty(): boolean {
    return this.batches.length === 0
  }

  get lastBatch(): BatchMetadata | undefined {
    return this.batches.at(-1)
  }

  get lastSequence(): number {
    return this.batches.at(-1)?.lastSequence ?? -1
  }

  addBatch(producerEpoch: number, batch: BatchMetadata): void {
    this.#moveToEpoch(producerEpoch)
    this.batches = this.isEmpty ? [batch] : [...this.batches.slice(1 - BATCHES_KEPT), batch]
    this.lastTimestampMs = batch.timestampMs
  }

  /** An end marker: the transaction is over. */
  endTransaction(producerEpoch: number, coordinatorEpoch: number, timestampMs: number): void {
    this.#moveToEpoch(producerEpoch)
    this.coordinatorEpoch = coordinatorEpoch
    this.transactionStart = -1
    this.lastTimestampMs = timestampMs
  }

  #moveToEpoch(producerEpoch: number): void {
    if (this.producerEpoch === producerEpoch) return
    this.batches = NO_BATCHES
    this.producerEpoch = producerEpoch
  }
}
