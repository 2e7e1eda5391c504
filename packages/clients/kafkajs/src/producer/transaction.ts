import type { Producer as NativeProducer } from '@samsa/client'
import type { CommitMarks } from '../consumer/commit-marks.ts'
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors/errors.ts'
import { plainClient } from '../plain-client.ts'
import type {
  Offsets,
  ProducerBatch,
  ProducerRecord,
  RecordMetadata,
  Transaction,
} from './types.ts'
import { offsetsFrom } from '../consumer/resolved-offsets.ts'
import type { Session } from '../session.ts'
import type { TransactionCalls } from './transaction-calls.ts'

export interface TransactionOptions {
  readonly producer: NativeProducer
  readonly calls: TransactionCalls
  readonly session: Session
  readonly marks: CommitMarks
  readonly write: (batch: ProducerBatch) => Promise<RecordMetadata[]>
}

export function createTransaction(options: TransactionOptions): Transaction {
  return plainClient<Transaction>(new KafkaJsTransaction(options), [
    'sendBatch',
    'send',
    'abort',
    'commit',
    'sendOffsets',
    'isActive',
  ])
}

class KafkaJsTransaction implements Transaction {
  readonly #options: TransactionOptions
  #hasEnded = false

  constructor(options: TransactionOptions) {
    this.#options = options
  }

  isActive(): boolean {
    return !this.#hasEnded
  }

  async send(record: ProducerRecord): Promise<RecordMetadata[]> {
    this.#mustBeActive()
    const { topic, messages, ...rest } = record
    return await this.sendBatch({ ...rest, topicMessages: [{ topic, messages }] })
  }

  async sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]> {
    this.#mustBeActive()
    return await this.#options.write(batch)
  }

  async sendOffsets(sent: Offsets & { readonly consumerGroupId: string }): Promise<void> {
    this.#mustBeActive()
    const { consumerGroupId, topics } = sent
    if (typeof consumerGroupId !== 'string' || consumerGroupId === '')
      throw new KafkaJSNonRetriableError('Missing consumerGroupId')
    if (!Array.isArray(topics)) throw new KafkaJSNonRetriableError('Missing offset topics')
    const { producer, calls, marks } = this.#options
    const offsets = offsetsFrom({ topics })
    const group = { groupId: consumerGroupId, generationId: -1, memberId: '' }
    await calls.run(async (options) => await producer.sendOffsets(offsets, group, options))
    marks.mark(consumerGroupId, offsets)
  }

  async commit(): Promise<void> {
    const { producer } = this.#options
    await this.#end(async (options) => {
      try {
        await producer.commitTransaction(options)
      } catch (error) {
        // If the program has given up, it can no longer abort.
        if (this.#hasEnded && options.signal?.aborted !== true)
          await producer.abortTransaction(options).catch(() => undefined)
        throw error
      }
    })
  }

  async abort(): Promise<void> {
    await this.#end(async (options) => await this.#options.producer.abortTransaction(options))
  }

  async #end(call: Parameters<TransactionCalls['run']>[0]): Promise<void> {
    this.#mustBeActive()
    try {
      await this.#options.session.track(this.#options.calls.run(call))
      this.#hasEnded = true
    } catch (error) {
      // The coordinator may have the decision, so it cannot be changed.
      if (error instanceof KafkaJSNumberOfRetriesExceeded) this.#hasEnded = true
      throw error
    }
  }

  #mustBeActive(): void {
    if (this.#hasEnded)
      throw new KafkaJSNonRetriableError('Cannot continue to use transaction once ended')
  }
}
