export type { PlainRecord, QueryEvent, QueryOptions, ResultColumn } from './calls.ts'
export { runQuery } from './query.ts'
export type { QuerySources } from './query.ts'
export { QueryError } from './query-error.ts'
