/** A place in the text of a script. Both numbers start at 1. */
export interface Position {
  readonly line: number
  readonly column: number
}

export interface SqlErrorDetails {
  readonly at?: Position | undefined
  /** What the user can do about it, as a sentence. */
  readonly suggestion?: string | undefined
  readonly cause?: unknown
}

/** A statement is wrong, and has changed nothing. The message has the position and suggestion. */
export class SqlError extends Error {
  override name = 'SqlError'
  /** The message without the position and the suggestion. */
  readonly problem: string
  readonly at: Position | undefined
  readonly suggestion: string | undefined

  constructor(problem: string, { at, suggestion, cause }: SqlErrorDetails = {}) {
    const place = at === undefined ? '' : `line ${at.line}:${at.column}: `
    super(`${place}${problem}${suggestion === undefined ? '' : ` ${suggestion}`}`, { cause })
    this.problem = problem
    this.at = at
    this.suggestion = suggestion
  }
}

/**
 * A query has passed a limit of size or CPU time, which ends it. A NULL or a dead letter would hide
 * that, and let the next row cost as much again.
 */
export class LimitError extends SqlError {
  /** Returns `error` or the first of its causes that is a LimitError. */
  static find(error: unknown): LimitError | undefined {
    if (error instanceof LimitError) return error
    return error instanceof Error ? LimitError.find(error.cause) : undefined
  }
}
