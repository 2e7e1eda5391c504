/** A query is invalid, or its data cannot be read. The message is for its author. */
export class QueryError extends Error {
  override readonly name = 'QueryError'
}
