import type { EventWriter } from '../events/event-writer.ts'
import type { CaptureConfig } from '../settings.ts'
import type { CaptureContext, Database, Product } from './database.ts'
import type { Progress } from './progress.ts'
import type { Waits } from './waits.ts'

/** What the steps of a capture share until a connection is lost. */
export interface Session {
  readonly config: CaptureConfig
  readonly context: CaptureContext
  readonly product: Product
  readonly database: Database
  readonly writer: EventWriter
  readonly progress: Progress
  readonly waits: Waits
}
