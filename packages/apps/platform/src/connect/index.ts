export { checkConnectService, startConnectService } from './service.ts'
export type { ConnectAccess, ConnectHost } from './service.ts'
export { workerDefaults } from './worker-defaults.ts'
