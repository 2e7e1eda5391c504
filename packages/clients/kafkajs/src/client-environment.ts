import type { Kafka as NativeKafka } from '@samsa/client'
import type { CommitMarks } from './consumer/commit-marks.ts'
import type { Logger } from './logger.ts'
import type { RetryOptions } from './retry.ts'
import type { WireListener } from './wire/wire-tap.ts'

/**
 * Creates the native client for a kafkajs client, with a listener for its connections. It does not
 * connect.
 */
export type NativeFactory = (listener: WireListener) => Promise<NativeKafka>

/** The settings that all clients of a `Kafka` share. */
export interface ClientEnvironment {
  readonly native: NativeFactory
  readonly logger: Logger
  readonly marks: CommitMarks
  readonly clientId: string
  readonly saslMechanism: string | undefined
  /** Where tracers read the cluster's id. It is undefined until a client has connected. */
  readonly cluster: {
    readonly brokerPool: { readonly metadata: { clusterId: string | undefined } }
  }
  readonly requestTimeoutMs: number
  /** The retry options of the `Kafka`. Clients use them to connect, even if they have their own. */
  readonly retry: RetryOptions
}
