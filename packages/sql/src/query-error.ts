/** A query is invalid, or its data cannot be read. The message is for its author. */
export class QueryError extends Error {
  override readonly name = 'QueryError'
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
