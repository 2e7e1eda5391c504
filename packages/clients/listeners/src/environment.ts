import type { Admin, Kafka } from '@samsa/client'
import type { Clock, Random } from '@samsa/ports'
import type { ApplicationLogger } from './application-options.ts'
import type { ListenerEvent } from './events.ts'
import type { Formats } from './formats.ts'
import type { Producers } from './producers.ts'
import type { HeaderNames } from './replies.ts'
import type { TopicSetup } from './topic-setup.ts'

/** What the listeners and the template of an application share. */
export interface Environment {
  readonly kafka: Kafka
  readonly admin: Admin
  readonly clock: Clock
  readonly random: Random
  readonly logger: ApplicationLogger
  readonly formats: Formats
  readonly producers: Producers
  readonly topics: TopicSetup
  readonly headerNames: HeaderNames
  readonly shutdownTimeoutMs: number
  /** Aborted when the application begins to close. */
  readonly closed: AbortSignal
  /** Repeats `step` while the cluster is away or a quota delays it, for up to `startTimeoutMs`. */
  waitForCluster(step: () => Promise<unknown>): Promise<void>
  emit(event: ListenerEvent): void
}
