export type * from './api/api.ts'
export { ConsoleServer, startConsole } from './server/console-server.ts'
export type { ClusterLogin, ClusterStore, ConsoleCluster, ConsoleOptions } from './server/options.ts'
export type { PluginCodec } from './messages/plugins.ts'
