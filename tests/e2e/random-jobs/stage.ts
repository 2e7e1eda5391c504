import type { Kafka } from '@samsa/client'
import type { World } from '@samsa/ports'

/** A SQL server, or an instance of a topology. */
export interface Server {
  readonly host: string
  readonly port: number
  /** It has the state of its last run on this disk, which is a number. */
  start(disk: number): void
  /** As by SIGKILL. */
  kill(): Promise<unknown> | void
}

/** Where a job runs: among real processes, or in the simulator. */
export interface Stage {
  readonly world: World
  readonly kafka: Kafka
  readonly servers: readonly Server[]
  /** How long a server may take to start, or a result to become right. */
  readonly patienceMs: number
  /** Gets what the job is waiting for. */
  readonly print?: ((line: string) => void) | undefined
}
