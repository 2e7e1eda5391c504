export type { SqlHost } from './host.ts'
export { startSqlService } from './service.ts'
export { checkSqlService } from './start-check.ts'
export { loadFunctions } from './user-functions.ts'
