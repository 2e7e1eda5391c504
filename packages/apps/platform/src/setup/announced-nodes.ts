// Only Linux shows which process has a file or a port. On other systems each node announces itself
// with a file in the user's home, and holds a lock beside it until its process ends.
import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { createNodeWorld } from '@samsa/node-runtime'
import type { Lock } from '@samsa/ports'
import { unlessThrown } from '@samsa/stdx'
import { OWNER_ONLY, replaceFile } from './properties-file.ts'

export const HAS_PROC = process.platform === 'linux'

export interface AnnouncedNode {
  readonly pid: number
  readonly configPath: string | undefined
  readonly logDirs: readonly string[]
  /** Empty until the node is ready. */
  readonly ports: readonly number[]
}

let ownLock: Lock | undefined

const folder = (): string => join(homedir(), '.samsa', 'nodes')

/** Creates or replaces the announcement of this process. Paths are absolute. */
export function announceNode(node: Omit<AnnouncedNode, 'pid'>): void {
  const { disk } = createNodeWorld()
  const file = join(folder(), `${process.pid}.json`)
  disk.makeDirectory(folder())
  // This removes the files of earlier nodes.
  announcedNodes()
  ownLock ??= disk.lock(`${file}.lock`)
  replaceFile(file, JSON.stringify({ ...node, pid: process.pid }), OWNER_ONLY)
}

/** The running nodes of this user. The lock decides, because process ids are used again. */
export function announcedNodes(): AnnouncedNode[] {
  return (unlessThrown(() => readdirSync(folder())) ?? [])
    .filter((name) => name.endsWith('.json'))
    .flatMap((name) => unlessThrown(() => readOrRemove(join(folder(), name))) ?? [])
}

function readOrRemove(file: string): AnnouncedNode | undefined {
  const lock = createNodeWorld().disk.lock(`${file}.lock`)
  if (lock === undefined) return JSON.parse(readFileSync(file, 'utf8'))
  try {
    rmSync(file, { force: true })
  } finally {
    lock.release()
  }
  rmSync(`${file}.lock`)
  return undefined
}
