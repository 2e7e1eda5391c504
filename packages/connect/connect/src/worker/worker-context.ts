import type { Membership } from '../group/membership.ts'
import type { Peers } from '../rest/peers.ts'
import type { JavaSwitch } from './java-switch.ts'
import type { Leader } from './leader.ts'
import type { Services } from './services.ts'
import type { StatusReporter } from './status-reporter.ts'
import type { Supervisor } from './supervisor.ts'

/** A started worker, as requests see it. */
export interface WorkerContext {
  readonly url: string
  readonly clusterId: string
  readonly services: Services
  readonly membership: Membership
  readonly peers: Peers
  readonly leader: Leader
  readonly reporter: StatusReporter
  readonly supervisor: Supervisor
  readonly java: JavaSwitch
}
