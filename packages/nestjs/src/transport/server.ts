import { ServerKafka } from '@nestjs/microservices'
import * as kafkajs from '@samsa/kafkajs'
import { kafkaOf } from './kafka-client.ts'
import type { TransportOptions } from './kafka-client.ts'

/**
 * Nest's Kafka transport on Samsa's client: `{ strategy: new SamsaServerKafka(options) }` in place of `{ transport: Transport.KAFKA, options }`. Options, group,
 * records and `KafkaContext` stay the same, so old and new instances can run side by side.
 */
export class SamsaServerKafka extends ServerKafka {
  constructor(options: TransportOptions = {}) {
    super(options)
  }

  /** Nest 11 needs the client at once, and Nest 12 awaits it. */
  override createClient(): never {
    return kafkaOf(this.options, { clientId: this.clientId, brokers: this.brokers }, this.logger) as never
  }

  /** The constructor of Nest 11 loads kafkajs with it. */
  protected override loadPackage(): never {
    return kafkajs as never
  }
}
