export { SqlColumnsError, SqlServerError, SqlUnavailableError } from './errors.ts'
