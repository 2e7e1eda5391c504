import { ClientKafka } from '@nestjs/microservices'
import { kafkaOf } from './kafka-client.ts'
import type { TransportOptions } from './kafka-client.ts'
import { replyAssigner } from './reply-assigner.ts'

/** Nest's ClientKafka on Samsa's client: `{ customClass: SamsaClientKafka, options }` in place of `{ transport: Transport.KAFKA, options }`. */
export class SamsaClientKafka extends ClientKafka {
  /** With the type of the base class, a strict compiler refuses this class as `customClass`. */
  declare protected readonly _status$: never

  constructor(options: TransportOptions = {}) {
    const partitionAssigners = [replyAssigner(() => this.getConsumerAssignments())]
    super({ ...options, consumer: { partitionAssigners, ...options.consumer } } as TransportOptions)
  }

  /** Nest 11 needs the client at once, and Nest 12 awaits it. */
  override createClient(): never {
    return kafkaOf(this.options, { clientId: this.clientId, brokers: this.brokers }, this.logger) as never
  }
}
