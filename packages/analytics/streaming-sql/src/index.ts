export { SqlError } from './sql-error.ts'
export { runSqlTests } from './testing/sql-tests.ts'
