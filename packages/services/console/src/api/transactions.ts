export interface TransactionsApi {
  transactions(): { open: OpenTransaction[]; producers: TransactionalProducer[] }
  /**
   * Aborts the transaction that is open at this offset. If its coordinator knows it, that fences
   * its producer and aborts it in all partitions. Otherwise it writes a marker to this partition.
   */
  abortTransaction(input: { topic: string; partition: number; startOffset: number }): void
}

/** A transaction in one of its partitions. `read_committed` consumers stop at its start. */
export interface OpenTransaction {
  topic: string
  partition: number
  startOffset: number
  producerId: number
  /** Null if no coordinator reports it to the user: it hangs, or its id is hidden. */
  transactionalId: string | null
  /** Without an id, the timestamp of its last record. */
  sinceMs: number
  /** When its coordinator aborts it. */
  expiresAtMs: number | null
}

export interface TransactionalProducer {
  transactionalId: string
  producerId: number
  /** Of its last transaction. */
  state: string
  coordinatorId: number
}
