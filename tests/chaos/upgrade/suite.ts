// "Rolling restart and upgrade" of docs/operate/cluster.md, from a pinned commit to this checkout
// and back, under the ledger.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Admin } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { buildVersion } from '@samsa/platform/setup'
import { errors } from '@samsa/protocol'
import { GuideShell } from '../../harness/guide.ts'
import { kafkaOf, nodeSettings } from '../../harness/ledger/access.ts'
import { Ledger } from '../../harness/ledger/ledger.ts'
import { SteadyWriter } from '../../harness/steady-writer.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { fetchOffset, QUICK_TIERING, untilRemote } from '../../harness/tiered.ts'
import { Doomed } from './doomed.ts'
import { Link, MIRRORED, startSource } from './link.ts'
import { Machines } from './machines.ts'
import type { Version } from './machines.ts'
import { olderCheckout } from './older-checkout.ts'

const TIERED = 'archive'
const UNRECORDED = /copy of remote\.failed was not recorded/
/** What a node logs at the level ERROR about the connector and the query that must stop. */
const EXPECTED_ERROR = /doomed/i
/**
 * A job cannot be acknowledged once its partition has another leader, and is delivered again. The
 * ledger allows a repeat of exactly those jobs.
 */
const LOST_ACKNOWLEDGEMENTS = new Set(
  [errors.UNKNOWN_TOPIC_OR_PARTITION, errors.NOT_LEADER_OR_FOLLOWER].map(
    ({ message }) => `queue: ${message}`,
  ),
)

/** The older version forgets the grants of a query when it forwards a request to the controller. */
const QUERY_TOPICS = {
  principal: 'User:ledger',
  host: '*',
  permissionType: 'ALLOW',
  operation: 'CREATE',
  resourceType: 'TOPIC',
  patternType: 'PREFIXED',
  resourceName: '_samsa-sql-default_query_',
} as const

interface Stage {
  readonly log: Transcript
  readonly machines: Machines
  readonly ledger: Ledger
  readonly doomed: Doomed
}

export const upgrade: Suite = {
  name: 'upgrade',
  title: 'Secured nodes with all features go from an older commit to this one and back, under load',
  ownNode: true,
  async run({ log, smoke }) {
    const older = await olderCheckout()
    await using running = new AsyncDisposableStack()
    const shell = running.use(new GuideShell(log))
    const world = running.adopt(createNodeWorld(), (own) => own.close())
    const folder = join(shell.dir, 'ledger')
    mkdirSync(folder)
    const machines = new Machines(shell, smoke ? 1 : 3, older)
    const doomed = new Doomed(machines, world, folder)
    const tiering = {
      ...QUICK_TIERING,
      'rsm.config.url': `file:${shell.dir}/cold`,
      'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
    }
    await machines.install({
      ...nodeSettings(folder),
      ...doomed.writeFunction(older),
      ...(!smoke && tiering),
    })
    const ledger = running.adopt(new Ledger(world, folder), (own) => own.stop())
    const admin = running.use(kafkaOf(world, machines.access.admin)).admin()
    await admin.createAcls([QUERY_TOPICS])
    await ledger.install(machines.access)
    ledger.start(machines.access)
    await doomed.install()
    // At the first start, Connect fails until three brokers are registered.
    const earlierErrors = new Set(machines.errors())
    const stage = { log, machines, ledger, doomed }
    if (smoke) await oneNode(stage)
    else await threeNodes(stage, admin)
    log.equal('the differences in the ledger', (await ledger.audit()).slice(0, 20), [])
    log.note(`${ledger.size} entries`)
    if (smoke) return
    const ofClients = ledger.errors.filter((error) => !LOST_ACKNOWLEDGEMENTS.has(error))
    log.equal('the errors of clients', ofClients, [])
    const ofNodes = machines
      .errors()
      .filter((line) => !earlierErrors.has(line) && !EXPECTED_ERROR.test(line))
    log.equal('the errors of nodes', ofNodes.slice(0, 10), [])
  },
}

async function oneNode(stage: Stage): Promise<void> {
  await prepare(stage)
  await roll(stage, 'current')
  await stage.doomed.until('stopped')
  await goBack(stage)
}

/** The same with a link, a tiered topic, and a pause while the versions are mixed. */
async function threeNodes(stage: Stage, admin: Admin): Promise<void> {
  const { log, machines, doomed } = stage
  await using source = await startSource()
  const link = new Link(machines)
  await link.create(source)
  const configs = {
    'remote.storage.enable': 'true',
    'segment.ms': '5000',
    'local.retention.ms': '1000',
  }
  ;(await admin.createTopics([{ name: TIERED, partitions: 1, configs }])).all()
  const [archive, mirrored] = [new SteadyWriter(log, TIERED), new SteadyWriter(log, MIRRORED)]
  const isTiered = async (): Promise<void> =>
    await untilRemote(admin, TIERED, await fetchOffset(admin, TIERED, 'latest'))
  const play = async (): Promise<void> => {
    await link.until('older')
    await link.cutOver('older', 'before')
    await isTiered()
    await prepare(stage)
    await checkAsUser(stage)

    // Node 1 runs the link, and cannot be the active controller after its restart.
    await roll(stage, 'current', [1])
    await link.until('current', /remote\.reminders does not follow until the brokers 2, 3 are/)
    await link.cutOver('current', 'midway')
    await link.cutOver('current', 'failed')

    await roll(stage, 'current', [2, 3])
    await doomed.until('stopped')
    await link.cutOver('current', 'after')
    await link.until('current', UNRECORDED)
    await isTiered()

    await goBack(stage)
    await link.cutOver('older', 'back')
    await isTiered()
  }
  const { bootstrapServers } = source
  await archive.during(machines.access.admin, () => mirrored.during({ bootstrapServers }, play))
  await link.until('older')
  await archive.verify(machines.shell, 'in the tiered topic')
  await mirrored.verify(machines.shell, 'in the mirror')
}

async function prepare({ log, ledger, doomed }: Stage): Promise<void> {
  await ledger.progress()
  await doomed.until('running')
  await doomed.editFiles(false)
  await doomed.checkIsNamed(log)
}

async function goBack(stage: Stage): Promise<void> {
  await stage.doomed.editFiles(true)
  await roll(stage, 'older')
  await stage.doomed.until('running')
}

/** Afterwards the nodes up to the last of `ids` run that version, and the others the older one. */
async function roll({ log, machines, ledger }: Stage, version: Version, ids = machines.ids) {
  await machines.roll(version, ids)
  const isCurrent = (id: number): boolean => version === 'current' && id <= Math.max(...ids)
  const expected = machines.ids.map((id) => `Samsa ${isCurrent(id) ? buildVersion() : '(older)'}`)
  const [{ nodes, findings }] = await machines.json<Status>('current', 'samsa cluster status')
  const goal = `after nodes ${ids.join()} have the ${version} version`
  log.equal(
    `the versions of brokers and controllers ${goal}`,
    nodes.map((node) => node.version),
    [...expected, ...expected],
  )
  log.equal(
    `the note on mixed versions ${goal}`,
    findings.some(({ problem }) => problem.includes('different versions')),
    new Set(expected).size > 1,
  )
  await ledger.progress()
}

interface Status {
  readonly nodes: readonly { readonly version: string | null }[]
  readonly findings: readonly { readonly problem: string }[]
}

/** A user who may not read the services' topics learns nothing of them, and is told so. */
async function checkAsUser({ log, machines }: Stage): Promise<void> {
  const [{ results }, code] = await machines.check(
    `--command-config ${machines.clientFile('ledger')}`,
  )
  const verdicts = results
    .filter(({ kind }) => ['connector', 'query', 'Connect cluster', 'SQL service'].includes(kind))
    .map(({ kind, verdict }) => `${kind}: ${verdict}`)
  log.equal(
    'the check without permissions',
    [code, ...verdicts.sort()],
    [3, 'Connect cluster: unknown', 'SQL service: unknown'],
  )
}
