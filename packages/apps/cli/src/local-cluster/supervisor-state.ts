// How other commands work with a supervisor: they read the file that it writes, send signals, and
// add or remove the folders of nodes.
import { existsSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createNodeWorld, requestStop, whenNotInUse } from '@samsa/node-runtime'
import type { Lock } from '@samsa/ports'
import { critical, note, warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { counted } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import type { LocalCluster, LocalNode } from './local-cluster.ts'

export interface SupervisorState {
  readonly pid: number
  readonly nodes: readonly ProcessState[]
}

export interface ProcessState {
  readonly id: number
  /** Undefined while the node waits for its next start. */
  readonly pid: number | undefined
  readonly isReady: boolean
  readonly failures: number
  readonly lastFailure: string | undefined
}

/** A local cluster, or the brokers of a machine. */
type Supervised = Pick<LocalCluster, 'folder'>

const POLL_MS = 50
const LOCK_ATTEMPTS = 5
const PATIENCE_MS = 600_000

export function stateFile({ folder }: Supervised): string {
  return join(folder, 'supervisor.json')
}

/** The lock that a supervisor holds while it runs; undefined if it is taken. */
function lockCluster({ folder }: Supervised): Lock | undefined {
  return createNodeWorld().disk.lock(join(folder, '.lock'))
}

/** Takes that lock for a new supervisor. Other commands hold it for a moment to test it. */
export async function acquireLock(cluster: Supervised): Promise<Lock | undefined> {
  let lock = lockCluster(cluster)
  for (let attempt = 1; lock === undefined && attempt < LOCK_ATTEMPTS; attempt++)
    lock = await sleep(POLL_MS).then(() => lockCluster(cluster))
  return lock
}

/**
 * Undefined if no supervisor is running. The lock decides, because the process ids in an old file
 * may belong to other programs by now.
 */
export function supervisorState(cluster: Supervised): SupervisorState | undefined {
  if (!existsSync(stateFile(cluster))) return undefined
  const lock = lockCluster(cluster)
  lock?.release()
  return lock === undefined ? JSON.parse(readFileSync(stateFile(cluster), 'utf8')) : undefined
}

export function requireSupervisor(cluster: LocalCluster): SupervisorState {
  const state = supervisorState(cluster)
  if (state === undefined)
    throw new CommandError(
      `The cluster in ${cluster.folder} is not running. Start it: ${cluster.command('start')}`,
    )
  return state
}

export function processFindings(cluster: LocalCluster): Finding[] {
  const state = supervisorState(cluster)
  if (state === undefined)
    return [
      critical(
        `The cluster in ${cluster.folder} is not running.`,
        `Start it: ${cluster.command('start')}`,
      ),
    ]
  return cluster
    .nodes()
    .flatMap(({ id, name, logFile }) => failureFindings(state, id, name, `Its log is ${logFile}`))
}

/** The failures of one node's process. `whereLogged` is a sentence about its log. */
export function failureFindings(
  { nodes }: SupervisorState,
  id: number,
  name: string,
  whereLogged: string,
): Finding[] {
  const found = nodes.find((node) => node.id === id)
  if (found?.lastFailure === undefined) return []
  const problem = `The process of ${name} has failed ${counted(found.failures, 'time')}, last with ${found.lastFailure}`
  return found.isReady
    ? [note(problem, `It is running again. ${whereLogged}`)]
    : [warning(problem, `The supervisor keeps starting it. ${whereLogged}`)]
}

/** Stops a node cleanly, and waits until the supervisor has started it again. */
export async function restartProcess(cluster: LocalCluster, id: number): Promise<void> {
  await untilReady(cluster, await replaceProcess(cluster, id))
}

/**
 * For settings with which old and new nodes cannot work together. The brokers stop while their
 * controllers still run.
 */
export async function restartTogether(cluster: LocalCluster): Promise<void> {
  const before: ProcessState[] = []
  for (const nodes of [cluster.brokers(), cluster.controllers()])
    before.push(...(await Promise.all(nodes.map(({ id }) => replaceProcess(cluster, id)))))
  for (const node of before.toReversed()) await untilReady(cluster, node)
}

/** Returns the state of the old process when it has ended. */
async function replaceProcess(cluster: LocalCluster, id: number): Promise<ProcessState> {
  const before = processOf(cluster, id)
  if (before === undefined)
    throw new CommandError(`Node ${id} is not a process of the cluster in ${cluster.folder}`)
  if (before.pid !== undefined) await requestStop(before.pid)
  await until(`Node ${id} has not stopped`, () => processOf(cluster, id)?.pid !== before.pid)
  return before
}

async function untilReady(cluster: LocalCluster, { id, failures }: ProcessState): Promise<void> {
  await until(`Node ${id} has not started`, () => {
    const now = processOf(cluster, id)
    if (now !== undefined && now.failures > failures)
      throw new CommandError(`Node ${id} has failed with ${now.lastFailure}`)
    return now?.isReady === true
  })
}

/** Stops a node for good. Returns the new name of its folder. */
export async function removeProcess(
  cluster: LocalCluster,
  { id, file, folder }: LocalNode,
): Promise<string> {
  renameSync(file, `${file}.removed`)
  cluster.updateClientFile()
  await until(`Node ${id} has not stopped`, () => processOf(cluster, id) === undefined)
  const kept = `${folder}.removed-${Date.now()}`
  whenNotInUse(() => renameSync(folder, kept))
  return kept
}

/** Returns false if it was not running. */
export async function stopSupervisor(cluster: Supervised): Promise<boolean> {
  const state = supervisorState(cluster)
  if (state === undefined) return false
  await requestStop(state.pid)
  await until('The cluster has not stopped', () => supervisorState(cluster) === undefined)
  return true
}

function processOf(cluster: LocalCluster, id: number): ProcessState | undefined {
  return requireSupervisor(cluster).nodes.find((node) => node.id === id)
}

async function until(problem: string, holds: () => boolean): Promise<void> {
  for (let waitedMs = 0; !holds(); waitedMs += POLL_MS) {
    if (waitedMs > PATIENCE_MS)
      throw new CommandError(`${problem} within ${PATIENCE_MS / 60_000} minutes`)
    await sleep(POLL_MS)
  }
}
