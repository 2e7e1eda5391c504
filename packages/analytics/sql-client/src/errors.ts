/** The fields of an error in the HTTP API. */
export interface ErrorFields {
  readonly message?: string | undefined
  readonly error_code?: number | undefined
  readonly line?: number | undefined
  readonly column?: number | undefined
  readonly suggestion?: string | undefined
  readonly entities?: readonly unknown[] | null
}

/** The server has rejected a statement or a row, or has ended a query. */
export class SqlServerError extends Error {
  override readonly name = 'SqlServerError'
  /** The HTTP status and two more digits, such as 40001 for a statement that is wrong. */
  readonly code: number | undefined
  /** The place in the statement, if the server knows it. Both numbers start at 1. */
  readonly position: { readonly line: number; readonly column: number } | undefined
  /** What to do about it. The message has it too. */
  readonly suggestion: string | undefined
  /** How many statements of the request have run before the one that failed. */
  readonly completedStatements: number

  constructor({ message, error_code: code, line, column, suggestion, entities }: ErrorFields) {
    super(message)
    this.code = code
    this.position = line === undefined || column === undefined ? undefined : { line, column }
    this.suggestion = suggestion
    this.completedStatements = entities?.length ?? 0
  }
}

/** There is no complete response. A statement or an insert may still have had its effect. */
export class SqlUnavailableError extends Error {
  override readonly name = 'SqlUnavailableError'
}

/** The columns of a result are not those that the program expects. */
export class SqlColumnsError extends Error {
  override readonly name = 'SqlColumnsError'
}

/**
 * A row was not inserted. Those before it were. Those after it were not, unless it was the brokers
 * that rejected it, for example for its size.
 */
export class SqlInsertError extends Error {
  override readonly name = 'SqlInsertError'
  /** The position of the row among the given ones, from 0. */
  readonly index: number

  constructor(index: number, cause: Error) {
    super(`The row at index ${index} was not inserted: ${cause.message}`, { cause })
    this.index = index
  }
}
