// Three real nodes go through rounds of faults under idempotent and transactional load.
import { createHash, randomInt } from 'node:crypto'
import { debianProgram } from '../../harness/artifacts.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { Member } from '../../harness/cluster.ts'
import type { Settings } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { CLIENTS, buildCommand } from '../../harness/load/load-client.ts'
import { Load } from '../../harness/load/load.ts'
import { CHURN_SETTINGS, FileChurn } from './file-churn.ts'
import { faults, metadataDir, mountDisks } from './faults.ts'
import type { Round } from './faults.ts'
import { createHosts } from './network.ts'

/**
 * On both sides of the quorum's fetch timeout (2 s), the broker session (9 s) and the replica lag
 * time below.
 */
const DURATIONS_S = [1, 1, 2, 2, 3, 3, 5, 8, 10, 12, 18, 30]

const settings = {
  'replica.lag.time.max.ms': '10000',
  'metadata.log.max.record.bytes.between.snapshots': '65536',
  // The coordinators' logs roll and are compacted during a run.
  'offsets.topic.segment.bytes': `${2 ** 20}`,
  'transaction.state.log.segment.bytes': `${2 ** 20}`,
}

/** The seed repeats the choices of a run, but not its timing. */
function picker(seed: string): Round['pick'] {
  let draws = 0
  return (choices) => {
    const choice =
      choices[
        createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() % choices.length
      ]
    if (choice === undefined) throw new RangeError('there is nothing to choose from')
    return choice
  }
}

async function prepare(members: readonly Member[], more: Settings = {}): Promise<Cluster> {
  const cluster = await Cluster.prepare(members, { settings: { ...settings, ...more }, logDirs: 2 })
  for (const node of cluster.nodes) node.configure({ 'metadata.log.dir': metadataDir(node) })
  return cluster
}

async function runRounds(
  cluster: Cluster,
  load: Load,
  log: Transcript,
  names: readonly string[],
  durationsS: readonly number[],
): Promise<void> {
  const seed = process.env['CHAOS_SEED'] ?? `${randomInt(1e9)}`
  log.note(`${names.length} rounds with CHAOS_SEED=${seed}`)
  const pick = picker(seed)
  await load.progress('the start')
  for (const [index, name] of names.entries()) {
    const fault = faults[name]
    if (fault === undefined)
      throw new Error(`there is no fault ${name}; choose from ${Object.keys(faults).join(', ')}`)
    const victim = pick([...cluster.nodes, await cluster.activeController()])
    const peer = pick(cluster.nodes.filter((node) => node !== victim))
    const durationS = pick(durationsS)
    const round = `round ${index + 1}, ${name} (node ${victim.id}, peer ${peer.id}, ${durationS} s)`
    try {
      await load.burst()
      await fault({ cluster, load, victim, peer, durationMs: durationS * 1000, pick })
      await cluster.inSync()
      await cluster.electPreferredLeaders()
      await load.progress(round)
    } catch (error) {
      throw new Error(`${round}: ${String(error)}`, { cause: error })
    }
  }
}

export const chaos: Suite = {
  name: 'chaos',
  title:
    'Three nodes with killed and suspended processes, broken links, full and deleted disks: no acknowledged record is lost or duplicated',
  ownNode: true,
  async isolateAfter() {
    await debianProgram('nft', 'nftables')
    for (const client of CLIENTS) await buildCommand(client)
  },
  async run({ target, log, nightly }) {
    const names = process.env['CHAOS_FAULTS']?.split(',') ?? Object.keys(faults)
    const length = Number(process.env['CHAOS_ROUNDS'] ?? (nightly ? 25 : names.length))
    await using cluster = await prepare((await createHosts(3)).map((host) => ({ target, ...host })))
    await using _disks = await mountDisks(cluster)
    await cluster.start()
    using load = await Load.start(cluster, log)
    const rounds = Array.from({ length }, (_each, round) => names[round % names.length] ?? '')
    await runRounds(cluster, load, log, rounds, DURATIONS_S)
    await load.verify()
  },
}

export const chaosSmoke: Suite = {
  name: 'chaos-smoke',
  title: 'The faults of `chaos` that need no namespaces, once each, with our client',
  smoke: true,
  light: true,
  ownNode: true,
  async run({ target, log }) {
    await using cluster = await prepare([{ target }, { target }, { target }])
    await cluster.start()
    using load = await Load.start(cluster, log, ['samsa'])
    await runRounds(cluster, load, log, ['kill', 'suspend', 'deleted-log-directory'], [1])
    await load.verify()
  },
}

/** What docs/operate/production.md allows after a lack of descriptors. */
const EXPECTED_ERROR = /fatal error.*metadata|is incomplete: .*EMFILE/

export const chaosDescriptors: Suite = {
  name: 'chaos-descriptors',
  title: 'Nodes run out of file descriptors while they roll, clean, move, create and delete logs',
  ownNode: true,
  async run({ target, log, nightly }) {
    await using cluster = await prepare([{ target }, { target }, { target }], CHURN_SETTINGS)
    await cluster.start()
    using load = await Load.start(cluster, log, ['samsa'])
    await using churn = await FileChurn.start(cluster)
    const length = Number(process.env['CHAOS_ROUNDS'] ?? (nightly ? 40 : 10))
    const rounds = Array.from({ length }, () => 'no-descriptors')
    // A start finds what a fault has left on the disk.
    await runRounds(cluster, load, log, [...rounds, 'kill-all'], [1, 2, 5])
    await churn.verify(log)
    await load.verify()
    const lines = cluster.nodes.flatMap((node) => node.output().split('\n'))
    const errors = lines.filter((line) => / ERROR |^\w*Error/.test(line))
    log.equal(
      'the errors of the nodes',
      errors.filter((line) => !EXPECTED_ERROR.test(line)),
      [],
    )
    if (errors.length > 0) log.note(`the nodes have logged:\n${errors.join('\n')}`)
  },
}
