// A TIMESTAMP has milliseconds and a DOUBLE 53 bits, as in ksqlDB, and a record can have more.
// In a key that is an error, since two keys would become one. A value is rounded, and its column
// is reported once: most clocks give microseconds, so an error would discard nearly all records.
import { InvalidValueError } from '@samsa/values/errors'

export const FINE_TIME = 'the time has digits below a millisecond: declare a STRING to keep them'
export const LONG_NUMBER =
  'the number has more digits than a DOUBLE: declare a DECIMAL to keep them'

class RoundingError extends InvalidValueError {
  readonly rounding: Rounding

  constructor(rounding: Rounding, reason: string) {
    super(reason)
    this.rounding = rounding
  }
}

/** Whether the reader of one column may round. */
export class Rounding {
  isAllowed = false

  /** Call it before rounding. It throws unless that is allowed, so the error gets the path. */
  check(reason: string): void {
    if (!this.isAllowed) throw new RoundingError(this, reason)
  }
}

/**
 * Returns a function like `read` that reports each column at its first rounding, and goes on.
 * `read` must keep the readers of its columns.
 */
export function withRounding<Args extends unknown[], Result>(
  read: (...args: Args) => Result,
  report: (error: Error) => void,
): (...args: Args) => Result {
  return (...args) => {
    for (;;) {
      try {
        return read(...args)
      } catch (error) {
        if (!(error instanceof RoundingError)) throw error
        error.rounding.isAllowed = true
        report(error)
      }
    }
  }
}
