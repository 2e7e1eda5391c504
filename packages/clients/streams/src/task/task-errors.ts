import { StreamsError } from '../errors.ts'

/**
 * Terminates the processing of a task. An exception handler has already decided so, or has no say:
 * the handlers of the nodes upstream are not asked.
 */
export class TaskFailure extends StreamsError {}

/**
 * Kafka's TaskCorruptedException: the work since the last commit is lost. The stream thread returns
 * to that commit.
 */
export class TaskCorruptedError extends TaskFailure {
  override name = 'TaskCorruptedError'
}

/** A result waits for a schema that cannot be loaded now, so its input cannot be committed. */
export class OutputStalledError extends TaskCorruptedError {}

/** A timestamp is further ahead of the clock than `watermark.max.ahead.ms` allows. */
export class FutureTimestampError extends StreamsError {
  override name = 'FutureTimestampError'
}
