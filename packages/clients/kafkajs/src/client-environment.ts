import type { Cluster } from '@samsa/client'
import type { CommitMarks } from './consumer/commit-marks.ts'
import type { Logger } from './logger.ts'
import type { ClusterNeeds } from './native-cluster.ts'
import type { RetryOptions } from './retry.ts'

/** The settings that all clients of a `Kafka` share. */
export interface ClientEnvironment {
  /** Creates the native cluster of a client. It does not connect. */
  readonly createCluster: (needs: ClusterNeeds) => Promise<Cluster>
  readonly logger: Logger
  readonly marks: CommitMarks
  readonly clientId: string
  readonly saslMechanism: string | undefined
  /** Whether a function of the program supplies the credentials. */
  readonly hasSaslProvider: boolean
  /** Where tracers read the cluster's id. It is undefined until a client has connected. */
  readonly cluster: {
    readonly brokerPool: { readonly metadata: { clusterId: string | undefined } }
  }
  readonly requestTimeoutMs: number
  /** The retry options of the `Kafka`. Clients use them to connect, even if they have their own. */
  readonly retry: RetryOptions
}
