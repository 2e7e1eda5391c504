import { chmodSync, existsSync, readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { BrokerConfig } from '@samsa/config'
import { warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'

const GROUP = 0o070
const OTHERS = 0o007
const STICKY = 0o1000
const SET_GROUP_ID = 0o2000

/**
 * Takes the permissions of the group and of others from the data of a node: its log and metadata
 * directories, a tiered store in a folder, the audit file, and the copy `FILE.open` of its
 * configuration. `folder` is the node's working directory. The node may be running. Links within
 * these directories are not followed. Throws a CommandError if a mode cannot be changed.
 */
export function makeDataPrivate(config: BrokerConfig, folder: string, file?: string): void {
  for (const path of dataPaths(config, folder, file)) restrict(path, openBits(path))
}

/**
 * What `makeDataPrivate` has yet to do. A private directory protects all files in it, so these are
 * not examined.
 */
export function* openDataFindings(
  config: BrokerConfig,
  folder: string,
  file?: string,
): Generator<Finding> {
  for (const path of dataPaths(config, folder, file)) {
    if ((statSync(path).mode & openBits(path)) !== 0)
      yield warning(
        `Other users of this machine can read ${path}, which may contain records and secrets.`,
        `chmod -R go-rwx ${path}`,
      )
  }
}

function dataPaths(config: BrokerConfig, folder: string, file: string | undefined): string[] {
  // Windows has access control lists instead of modes.
  if (process.platform === 'win32') return []
  const audit = config.get('audit.log.file')
  const store = tieredFolder(config)
  const paths = [
    ...config.logDirs,
    config.metadataLogDir,
    store,
    audit,
    audit && `${audit}.1`,
    file && resolve(`${file}.open`),
  ]
  return [...new Set(paths.flatMap((path) => (path ? resolve(folder, path) : [])))].filter(isData)
}

function tieredFolder(config: BrokerConfig): string | undefined {
  const prefix = config.get('remote.log.storage.manager.impl.prefix')
  const [url, dir] = ['url', 'dir'].map((key) => config.properties.get(prefix + key)?.trim())
  return dir ? join(dir, 'kafka-tiered-storage') : /^file:(.+)/.exec(url ?? '')?.[1]
}

/** Not a device, nor a directory for all users such as /tmp. */
function isData(path: string): boolean {
  if (!existsSync(path)) return false
  const stats = statSync(path)
  return stats.isFile() || (stats.isDirectory() && (stats.mode & STICKY) === 0)
}

/**
 * A directory with the set-group-ID bit is shared on purpose: with Kubernetes' `fsGroup` the node
 * itself has access through the group.
 */
function openBits(path: string): number {
  return (statSync(path).mode & SET_GROUP_ID) === 0 ? GROUP | OTHERS : OTHERS
}

function restrict(path: string, bits: number): void {
  try {
    const stats = statSync(path)
    if ((stats.mode & bits) !== 0) chmodSync(path, stats.mode & 0o7777 & ~bits)
    for (const entry of stats.isDirectory() ? readdirSync(path, { withFileTypes: true }) : [])
      if (!entry.isSymbolicLink() && entry.name !== 'lost+found')
        restrict(join(path, entry.name), bits)
  } catch (error) {
    if (error instanceof CommandError) throw error
    // A running node deletes files.
    if (existsSync(path))
      throw new CommandError(
        `Cannot make ${path} private: ${messageOf(error)}. Run this command as its owner`,
      )
  }
}
