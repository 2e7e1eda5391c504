import { asError, messageOf } from '@samsa/stdx'
import type { ProducerInterceptor } from './interceptor.ts'
import type { ProducerRecord } from './records/outgoing-record.ts'
import type { RecordMetadata } from './records/record-metadata.ts'

/** An interceptor for records of these types. The configuration does not contain their types. */
interface SendInterceptor<K, V> {
  onSend?(record: ProducerRecord<K, V>): ProducerRecord<K, V>
}

/**
 * Kafka's ProducerInterceptors: calls the interceptors in order. If one fails, the producer emits a
 * warning and continues with the unchanged record.
 */
export class InterceptorChain {
  readonly #interceptors: readonly ProducerInterceptor[]

  constructor(interceptors: readonly ProducerInterceptor[]) {
    this.#interceptors = interceptors
  }

  get isUsed(): boolean {
    return this.#interceptors.length > 0
  }

  onSend<K, V>(record: ProducerRecord<K, V>): ProducerRecord<K, V> {
    let current = record
    for (const interceptor of this.#interceptors) {
      attempt('onSend', () => {
        current = (interceptor as SendInterceptor<K, V>).onSend?.(current) ?? current
      })
    }
    return current
  }

  /** Settles like `outcome`, after the interceptors have seen it. The record may be invalid. */
  async report(
    record: Partial<ProducerRecord<unknown, unknown>> | undefined,
    outcome: Promise<RecordMetadata>,
  ): Promise<RecordMetadata> {
    const { topic = '', partition = -1, timestampMs = -1 } = record ?? {}
    try {
      const metadata = await outcome
      this.#onAcknowledgement(metadata, undefined)
      return metadata
    } catch (error) {
      this.#onAcknowledgement({ topic, partition, offset: -1, timestampMs }, asError(error))
      throw error
    }
  }

  #onAcknowledgement(metadata: RecordMetadata, error: Error | undefined): void {
    for (const interceptor of this.#interceptors)
      attempt('onAcknowledgement', () => interceptor.onAcknowledgement?.(metadata, error))
  }

  close(): void {
    for (const interceptor of this.#interceptors) attempt('close', () => interceptor.close?.())
  }
}

function attempt(what: string, run: () => void): void {
  try {
    run()
  } catch (error) {
    process.emitWarning(
      `A producer interceptor failed in ${what}: ${messageOf(error)}`,
      'SamsaInterceptorWarning',
    )
  }
}
