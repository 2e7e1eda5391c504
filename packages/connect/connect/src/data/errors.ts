import { DecimalError } from '@samsa/values/decimal'
import { within } from '@samsa/values/errors'

/** A failure in a connector, converter or transform. */
export class ConnectError extends Error {
  override readonly name: string = 'ConnectError'
  /**
   * The class of the same failure in Apache Kafka. Dead letters carry it, because their readers
   * match on it.
   */
  readonly javaClass: string = 'org.apache.kafka.connect.errors.ConnectException'
}

/** A record cannot be converted, transformed or stored. Trying again does not help. */
export class DataError extends ConnectError {
  override readonly name: string = 'DataError'
  override readonly javaClass: string = 'org.apache.kafka.connect.errors.DataException'

  /** The errors of `Decimal`, which other packages share, are also faults of the record. */
  static override [Symbol.hasInstance](error: unknown): boolean {
    if (this === DataError && error instanceof DecimalError) return true
    return super[Symbol.hasInstance](error)
  }
}

/** A step would change a value. Apache Kafka's and Confluent's plugins do that without an error. */
export class LossError extends DataError {}

/** The class that a dead letter names. */
export function javaClassOf(error: Error): string {
  if (error instanceof DecimalError) return new DataError().javaClass
  return error instanceof ConnectError ? error.javaClass : error.name
}

/** Names the field in a DataError that passes through it. */
export function inField(error: unknown, name: string | undefined): unknown {
  if (error instanceof DataError) error.message += ` (in field ${name})`
  return within(error, name)
}

/**
 * The operation may succeed later, so the worker repeats it. If it fails a task, or is a cause of
 * the error that does, the worker restarts that task.
 */
export class RetriableError extends ConnectError {
  override readonly name: string = 'RetriableError'
  override readonly javaClass: string = 'org.apache.kafka.connect.errors.RetriableException'
}

/**
 * A service that a converter or transform needs is unavailable. That is no fault of the record, so
 * it is never skipped.
 */
export class OutageError extends RetriableError {
  override readonly name: string = 'OutageError'
}
