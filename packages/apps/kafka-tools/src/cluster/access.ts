import type { JoptOptions } from '../options/jopt.ts'
import type { Access } from './cluster-access.ts'

export interface AccessOptions {
  /** `--bootstrap-server`. */
  readonly servers?: string | undefined
  /** `--bootstrap-controller`. */
  readonly controllers?: string | undefined
  /** The file of `--command-config`. */
  readonly commandConfig?: string | undefined
  /** Properties that the file can override. */
  readonly properties?: ReadonlyMap<string, string>
}

/** For the tools that have `--bootstrap-server` and `--command-config`. */
export function usualAccess(options: JoptOptions): AccessOptions {
  return {
    servers: options.text('bootstrap-server'),
    commandConfig: options.value('command-config'),
  }
}

/**
 * Opens a cluster, runs `use` and closes it again. Throws Java's KafkaException for invalid
 * settings. The client is loaded only now, because help and usage errors do not need it.
 */
export async function withAccess<T>(
  options: AccessOptions,
  use: (access: Access) => Promise<T>,
): Promise<T> {
  const { openAccess } = await import('./cluster-access.ts')
  const access = openAccess(options)
  try {
    return await use(access)
  } finally {
    await access.cluster.close()
  }
}
