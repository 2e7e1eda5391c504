export type { SqlHost } from './host.ts'
export { startSqlService } from './service.ts'
export { loadFunctions } from './user-functions.ts'
