export type * from './bodies.ts'
export { ConnectClient, ConnectRestError, unlessStatus } from './connect-client.ts'
