import type { Redriver, RedriverOptions } from './messages/redriver.ts'

export type * from './api/api.ts'
export { ConsoleServer } from './server/console-server.ts'
export { readSettings as readConsoleSettings } from './server/settings.ts'
export { startConsoleService } from './service.ts'
export type {
  ClusterAuthentication,
  ClusterStore,
  ConsoleCluster,
  ConsoleOptions,
} from './server/options.ts'
export type { PluginCodec } from './messages/plugins.ts'
export type { Letter, Redriver } from './messages/redriver.ts'

/** Loaded on demand, so that the server starts without the code of its API. */
export async function openRedriver(options: RedriverOptions): Promise<Redriver> {
  return new (await import('./messages/redriver.ts')).Redriver(options)
}
