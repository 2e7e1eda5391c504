import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs'
import { basename, join } from 'node:path'
import { unlessThrown } from '@samsa/stdx'
import { announcedNodes, HAS_PROC } from './announced-nodes.ts'

const LISTENING = '0A'
/** How many words of a command line are shown. */
const WORDS = 3

/**
 * The process that listens on a TCP port, as `java (process 4711)`; undefined if the system does
 * not show it to this user. Other systems than Linux show only nodes of Samsa.
 */
export function portHolder(port: number): string | undefined {
  if (!HAS_PROC) {
    const node = announcedNodes().find(({ ports }) => ports.includes(port))
    return node && `samsa start (process ${node.pid})`
  }
  const pid = holderOf(listeningSockets(port))
  return pid && `${readCommand(pid)} (process ${pid})`
}

export function listensOn(pid: string, port: number): boolean {
  return HAS_PROC
    ? hasOpen(pid, listeningSockets(port))
    : announcedNodes().some((node) => String(node.pid) === pid && node.ports.includes(port))
}

/** False as soon as the process of a node has closed its files and ports. */
export function isRunning(pid: string): boolean {
  return HAS_PROC
    ? existsSync(`/proc/${pid}/exe`)
    : announcedNodes().some((node) => String(node.pid) === pid)
}

/** The id of the process that uses one of these log directories. */
export function lockHolder(logDirs: readonly string[]): string | undefined {
  const locks = lockFiles(logDirs)
  if (HAS_PROC) return holderOf(locks)
  return announcedNodes()
    .find((node) => !locks.isDisjointFrom(lockFiles(node.logDirs)))
    ?.pid.toString()
}

function lockFiles(logDirs: readonly string[]): Set<string> {
  return new Set(
    logDirs.flatMap((path) => unlessThrown(() => realpathSync.native(join(path, '.lock'))) ?? []),
  )
}

/** The id of a process that has one of these files open. */
function holderOf(realPaths: ReadonlySet<string>): string | undefined {
  return realPaths.size === 0
    ? undefined
    : entries('/proc').find((pid) => /^\d+$/.test(pid) && hasOpen(pid, realPaths))
}

function hasOpen(pid: string, paths: ReadonlySet<string>): boolean {
  return entries(`/proc/${pid}/fd`).some((descriptor) =>
    paths.has(linkOf(`/proc/${pid}/fd/${descriptor}`)),
  )
}

/**
 * `java kafka.Kafka server.properties`: the words of the command line, without options and folders.
 */
function readCommand(process: string): string {
  const words = textOf(`/proc/${process}/cmdline`)
    .split('\0')
    .filter((word) => word !== '' && !word.startsWith('-'))
  return words
    .slice(0, WORDS)
    .map((word) => basename(word))
    .join(' ')
}

/**
 * Their names, from the kernel's tables: `sl local_address rem_address st … inode`, addresses in
 * hexadecimal.
 */
function listeningSockets(port: number): ReadonlySet<string> {
  const found = new Set<string>()
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`
  for (const table of ['/proc/net/tcp', '/proc/net/tcp6']) {
    for (const line of textOf(table).split('\n')) {
      const [, local = '', , state, , , , , , inode] = line.trim().split(/\s+/)
      if (state === LISTENING && local.endsWith(suffix) && inode !== undefined)
        found.add(`socket:[${inode}]`)
    }
  }
  return found
}

function entries(path: string): readonly string[] {
  try {
    return readdirSync(path)
  } catch {
    return []
  }
}

function linkOf(path: string): string {
  try {
    return readlinkSync(path)
  } catch {
    return ''
  }
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
