export {
  Decimal,
  defineAggregate,
  defineFunction,
  defineTableFunction,
} from '@samsa/streaming-sql/values'
export type {
  AggregateDeclaration,
  FunctionDeclaration,
  TableFunctionDeclaration,
  TypeScriptInput,
  TypeScriptValue,
} from '@samsa/streaming-sql/values'
export type { Columns, InputOf, RowOf } from './columns.ts'
export type { Hint, SqlClientConfig, StatementResult } from './connection.ts'
export { SqlColumnsError, SqlInsertError, SqlServerError, SqlUnavailableError } from './errors.ts'
export { SqlClient } from './sql-client.ts'
export type { QueryOptions, RowChange, StatementOptions } from './sql-client.ts'
export { Sql, sql, sqlList, sqlName, SqlSource } from './template.ts'
export type { SqlParameter } from './template.ts'
