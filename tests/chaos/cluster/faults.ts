// Each fault breaks something, waits, and repairs it as an operator would.
import assert from 'node:assert/strict'
import { mkdirSync, readdirSync, readFileSync, rmSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { mustRun, run, sleep } from '../../harness/children.ts'
import type { Cluster } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import { Link } from '../../harness/link.ts'
import type { BrokerNode } from '../../harness/nodes.ts'
import type { Load } from '../../harness/load/load.ts'
import { firewall, PROXY_HOST } from './network.ts'

export interface Round {
  readonly cluster: Cluster
  readonly load: Load
  readonly victim: BrokerNode
  /** A second node, for faults that involve two. */
  readonly peer: BrokerNode
  readonly durationMs: number
  readonly pick: <T>(choices: readonly T[]) => T
}

type Fault = (round: Round) => Promise<void>

export const DISK_SIZE = '1g'

export const metadataDir = (node: BrokerNode): string => join(node.dir, 'metadata')
const disksOf = (node: BrokerNode): string[] => [...node.logDirs, metadataDir(node)]
const listenersOf = (node: BrokerNode): string =>
  `ip daddr ${node.host} tcp dport { ${node.port}, ${node.controllerPort} }`
const drop = (from: BrokerNode, to: BrokerNode): string =>
  `ip saddr ${from.host} ip daddr ${to.host} drop`
const cut = (one: BrokerNode, other: BrokerNode): string[] => [drop(one, other), drop(other, one)]
const cutOff = ({ cluster, victim }: Round): string[] =>
  cluster.nodes.flatMap((node) => (node === victim ? [] : cut(victim, node)))

/**
 * Gives each directory its own file system until the result is disposed. Only for an isolated
 * suite.
 */
export async function mountDisks(cluster: Cluster): Promise<AsyncDisposable> {
  const dirs = cluster.nodes.flatMap(disksOf)
  for (const dir of dirs) {
    mkdirSync(dir)
    await mustRun('mount', ['-t', 'tmpfs', '-o', `size=${DISK_SIZE}`, 'tmpfs', dir])
  }
  return {
    async [Symbol.asyncDispose]() {
      await cluster.kill()
      await mustRun('umount', dirs)
    },
  }
}

function erase(dir: string): void {
  for (const name of readdirSync(dir))
    rmSync(join(dir, name), { recursive: true, force: true, maxRetries: 5 })
}

const filtered =
  (rules: (round: Round) => string[]): Fault =>
  async (round) => {
    await using _rules = await firewall(rules(round))
    await sleep(round.durationMs)
  }

const killed =
  (choose: (round: Round) => readonly BrokerNode[]): Fault =>
  async (round) => {
    await Promise.all(choose(round).map((node) => node.kill()))
    await Promise.all(choose(round).map((node) => node.start()))
  }

export async function kill({
  victim,
  load,
}: {
  readonly victim: BrokerNode
  readonly load: Pick<Load, 'progress'>
}): Promise<void> {
  await victim.kill()
  await load.progress(`the kill of node ${victim.id}`)
  await victim.start()
}

export async function suspend({
  victim,
  durationMs,
}: {
  readonly victim: Pick<BrokerNode, 'signal'>
  readonly durationMs: number
}): Promise<void> {
  victim.signal('SIGSTOP')
  await sleep(durationMs)
  victim.signal('SIGCONT')
}

/** The victim dies with records that no other replica has, so it must truncate its logs. */
async function killWhileCutOff(round: Round): Promise<void> {
  {
    await using _rules = await firewall(cutOff(round))
    await sleep(1000)
    await round.victim.kill()
  }
  await round.victim.start()
}

/**
 * Sends all connections to the victim through a proxy that delays them and, from time to time,
 * loses the responses.
 */
async function delayAndLose({ victim, durationMs, pick }: Round): Promise<void> {
  const links = new Map<number, Link>()
  for (const port of [victim.port, victim.controllerPort]) {
    const link = await Link.open(PROXY_HOST)
    link.leadTo(port, victim.host)
    links.set(port, link)
  }
  const notProxy = `ip saddr != ${PROXY_HOST}`
  await using _rules = await firewall(
    [`${notProxy} ${listenersOf(victim)} reject with tcp reset`],
    [...links].map(
      ([port, link]) =>
        `${notProxy} ip daddr ${victim.host} tcp dport ${port} dnat to ${PROXY_HOST}:${link.port}`,
    ),
  )
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
    for (const link of links.values()) link[pick(['hold', 'hold', 'loseResponses'] as const)]()
    await sleep(pick([50, 200, 1000]))
    for (const link of links.values()) link.mend()
    await sleep(pick([10, 300]))
  }
  for (const link of links.values()) link.close()
}

/** The tmpfs at `dir` is full until the result is disposed. */
export async function fillDisk(dir: string): Promise<AsyncDisposable> {
  // The file system shrinks to what is in use. That fails if the node has written more in between.
  await eventually(`${dir} is full`, async () => {
    const { blocks, bfree, bsize } = statfsSync(dir)
    await mustRun('mount', ['-o', `remount,size=${(blocks - bfree) * bsize}`, dir])
    return undefined
  })
  return {
    [Symbol.asyncDispose]: async () =>
      void (await mustRun('mount', ['-o', `remount,size=${DISK_SIZE}`, dir])),
  }
}

async function fullDisk({ victim, load, durationMs, pick }: Round): Promise<void> {
  const dir = pick(disksOf(victim))
  {
    await using _full = await fillDisk(dir)
    await load.burst()
    await sleep(durationMs)
    await load.progress(`a full ${dir}`)
  }
  await victim.stop()
  await victim.start()
}

async function deleteLogDirectory({ cluster, victim, durationMs, pick }: Round): Promise<void> {
  erase(pick(victim.logDirs))
  await sleep(durationMs)
  await victim[pick(['stop', 'kill'] as const)]()
  // The node may have written checkpoints into the empty directory.
  for (const dir of victim.logDirs) if (!readdirSync(dir).includes('meta.properties')) erase(dir)
  await cluster.format(victim)
  await victim.start()
}

/** The node loses its metadata log too, so it returns as a new voter (KIP-853). */
async function deleteAllDirectories({ cluster, victim }: Round): Promise<void> {
  const directoryId = (): string =>
    /^directory\.id=(.+)$/m.exec(
      readFileSync(join(metadataDir(victim), 'meta.properties'), 'utf8'),
    )?.[1] ?? ''
  const lostId = directoryId()
  await victim.kill()
  for (const dir of disksOf(victim)) erase(dir)
  await victim.format(['--no-initial-controllers'])
  await victim.start()
  const endpoints = [{ name: 'CONTROLLER', host: victim.host, port: victim.controllerPort }]
  await eventually(`node ${victim.id} is a voter again`, async () => {
    const voter = (await cluster.admin.describeMetadataQuorum()).voters.find(
      ({ replicaId }) => replicaId === victim.id,
    )
    if (voter?.replicaDirectoryId === directoryId()) return undefined
    if (voter) await cluster.admin.removeRaftVoter(victim.id, lostId)
    else
      await cluster.admin.addRaftVoter({
        voterId: victim.id,
        voterDirectoryId: directoryId(),
        endpoints,
      })
    return 'the voters are changing'
  })
}

/** For moments of the lengths that `pick` chooses, a process can open no file and no connection. */
export async function denyDescriptors(
  pid: number,
  durationMs: number,
  pick: Round['pick'],
): Promise<void> {
  // It may exit in between.
  const prlimit = (...args: string[]) => run('prlimit', ['--pid', `${pid}`, ...args])
  const usual = (await prlimit('--nofile', '--output=SOFT', '--noheadings')).stdout.trim()
  assert.match(usual, /^\d+$/, 'prlimit tells the limit')
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
    await prlimit('--nofile=3:')
    await sleep(pick([5, 50, 300, 2000]))
    await prlimit(`--nofile=${usual}:`)
    await sleep(pick([5, 50, 300]))
  }
}

/**
 * Samsa must continue by itself, unless it stops or has taken a directory offline. Apache Kafka is
 * always restarted.
 */
async function noDescriptors({ victim, durationMs, pick }: Round): Promise<void> {
  const outputBefore = victim.output().length
  await denyDescriptors(victim.pid, durationMs, pick)
  // A call that has failed may be reported a little later.
  await sleep(1000)
  const isBroken = /stopping the node|is offline/.test(victim.output().slice(outputBefore))
  if (victim.target === 'samsa' && !isBroken) return
  await victim.stop()
  await victim.start()
}

export const faults: Readonly<Record<string, Fault>> = {
  kill,
  'kill-two': killed(({ victim, peer }) => [victim, peer]),
  'kill-all': killed(({ cluster }) => cluster.nodes),
  'kill-while-cut-off': killWhileCutOff,
  suspend,
  'cut-link': filtered(({ victim, peer }) => cut(victim, peer)),
  'cut-off-from-nodes': filtered(cutOff),
  'cut-off-from-all': filtered(({ victim }) => [
    `ip saddr ${victim.host} drop`,
    `ip daddr ${victim.host} drop`,
  ]),
  'one-way-packets': filtered(({ victim, peer }) => [drop(victim, peer)]),
  // The victim can connect to others, but they cannot connect to it.
  'one-way-connections': filtered(({ victim, pick }) => [
    `${listenersOf(victim)} ${pick(['drop', 'reject with tcp reset'])}`,
  ]),
  'delay-and-loss': delayAndLose,
  'full-disk': fullDisk,
  'no-descriptors': noDescriptors,
  'deleted-log-directory': deleteLogDirectory,
  'deleted-all-directories': deleteAllDirectories,
}
