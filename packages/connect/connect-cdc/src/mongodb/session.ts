import type { SourceRecord } from '@samsa/connect'
import type { CaptureContext } from '../capture/database.ts'
import type { Deployment } from './deployment.ts'
import type { DocumentWriter } from './document-writer.ts'
import { toOffset } from './progress.ts'
import type { Progress } from './progress.ts'
import type { MongoConfig } from './settings.ts'

/** What the steps of a capture share until a connection is lost. */
export interface Session {
  readonly config: MongoConfig
  readonly context: CaptureContext
  readonly deployment: Deployment
  readonly writer: DocumentWriter
  readonly progress: Progress
}

/** The records so far. Their offset has the history from which they were read. */
export async function takeRecords(session: Session): Promise<SourceRecord[]> {
  const { deployment, writer, progress } = session
  progress.history = await deployment.history()
  return writer.take(toOffset(progress, writer.transaction))
}
