import type { Consumer } from '@samsa/client'

import type { StateDirectory } from '../state/state-directory.ts'
import type { ThreadState } from '../state/thread-state.ts'
import type { ThreadWatermarks } from '../watermarks/thread-watermarks.ts'
import type { Application } from './application.ts'
import type { ChangelogReader } from './changelog-reader.ts'
import type { ThreadListener } from './events.ts'
import type { ThreadClients } from './thread-clients.ts'
import type { ThreadProducer } from './thread-producer.ts'

/** What the tasks of one stream thread share. */
export interface ThreadContext {
  readonly app: Application
  readonly clients: ThreadClients
  readonly consumer: Consumer
  readonly producer: ThreadProducer
  readonly reader: ChangelogReader
  readonly directory: StateDirectory
  readonly stores: ThreadState
  readonly watermarks: ThreadWatermarks
  readonly listener: ThreadListener
  readonly globalStore: (name: string) => unknown
  /** The schema ids of the keys of input topics, for the check of their partitioning. */
  readonly keySchemas: Map<string, number>
  /** Ends the thread's wait for records. */
  readonly wake: () => void
}
