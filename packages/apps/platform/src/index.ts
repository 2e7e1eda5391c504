import type { Platform, PlatformOptions } from './platform-options.ts'

export type { Platform, PlatformOptions } from './platform-options.ts'
export type { ServiceName } from './setup/catalog.ts'
export { SetupError } from '@samsa/service-kit'

/**
 * Starts a broker in this process, with the schema registry, Connect, the lag monitor, the gateway,
 * streaming SQL and the console. Resolves when the broker is ready and all services listen.
 *
 * The broker shares the caller's event loop. The services run in worker threads, and one without
 * work starts at its first request. The process stays the caller's: the platform takes no settings
 * from environment variables, handles no signals, sets no flags of V8, and never exits.
 *
 * @throws SetupError if an option or a setting of the broker is invalid, or a port is in use. If
 * the directory is locked or damaged, it rejects with the broker's error. Nothing keeps running
 * then.
 *
 * @example
 * ```ts
 * import { startPlatform } from 'samsa'
 *
 * await using platform = await startPlatform({ dataDirectory: 'samsa-data' })
 * console.log(platform.bootstrapServers, platform.urls.console)
 * ```
 */
export async function startPlatform(options: PlatformOptions): Promise<Platform> {
  const { openPlatform } = await import('./platform.ts')
  return await openPlatform(options)
}
