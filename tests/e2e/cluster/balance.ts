import { randomBytes } from 'node:crypto'
import { Kafka } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { sleep } from '../../harness/children.ts'
import { Cluster } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import { readBlocks, GuideShell } from '../../harness/guide.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { CLIENTS } from '../../harness/load/load-client.ts'
import { Load } from '../../harness/load/load.ts'

const PAGE = 'operate/balance.md'
const MIB = 1024 * 1024
const QUICKLY = ['--override', 'interval.ms=2000', 'min.disk.bytes=2000000']
const PATIENCE_MS = 300_000
const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
  // For the balancer in a broker of Samsa.
  'authorizer.node.principals': 'User:ANONYMOUS',
}

interface Scene {
  readonly cluster: Cluster
  readonly admin: Admin
  readonly shell: GuideShell
  readonly log: Transcript
}

export const balance: Suite = {
  name: 'balance',
  title:
    'samsa balance under load: a new broker, a killed balancer, a failed and a cordoned broker, a hot key',
  ownNode: true,
  async run({ target, log, nightly }) {
    const roles = (id: number) => (id === 1 ? ('broker,controller' as const) : ('broker' as const))
    const members = [1, 2, 3, 4].map((id) => ({
      target,
      roles: roles(id),
      settings: { 'broker.rack': `rack${id % 2}` },
    }))
    await using cluster = await Cluster.prepare(members, { settings: AUTHORIZER })
    for (const node of cluster.nodes) await cluster.format(node)
    await Promise.all(cluster.nodes.slice(0, 3).map((node) => node.start()))
    const { admin } = cluster
    await eventually('three brokers run', async () =>
      (await admin.describeCluster()).nodes.length === 3 ? undefined : 'not yet',
    )
    await using shell = new GuideShell(log)
    await shell.run(`export SAMSA_BOOTSTRAP_SERVERS=${cluster.node(1).bootstrap}`)
    await shell.run(readBlocks(PAGE, 'Permissions').join('').replace('ada', 'ANONYMOUS'))
    const scene = { cluster, admin, shell, log }
    await fill(scene)
    using load = await Load.start(cluster, log, nightly ? CLIENTS : ['samsa'])
    await load.progress('the start')
    await hotKey(scene)
    await cluster.node(4).start()
    await cluster.inSync()
    await newBroker(scene)
    await load.progress('the growth')
    await continuously(scene, target === 'samsa')
    await load.verify()
    const kept = await shell.run('samsa consume bulk --from-beginning --until-end --quiet | wc -l')
    log.equal('the records of the moved topic', Number(kept), 36 * 32)
  },
}

/** The partitions of `bulk` have 1 to 8 MiB, and some have both replicas in one rack. */
async function fill({ cluster, admin }: Scene): Promise<void> {
  const assignments = new Map(Array.from({ length: 8 }, (_, at) => [at, [1, at < 2 ? 3 : 2]]))
  ;(
    await admin.createTopics([
      { name: 'bulk', assignments },
      { name: 'clicks', partitions: 4, replicationFactor: 2 },
    ])
  ).all()
  await using kafka = new Kafka({ bootstrapServers: cluster.node(1).bootstrap })
  const producer = kafka.producer()
  for (const partition of assignments.keys()) {
    const send = () =>
      producer.send({ topic: 'bulk', partition, value: randomBytes(16 * 1024).toString('hex') })
    await Promise.all(Array.from({ length: 32 * (partition + 1) }, send))
  }
}

async function hotKey({ cluster, admin, shell, log }: Scene): Promise<void> {
  await using kafka = new Kafka({ bootstrapServers: cluster.node(1).bootstrap })
  const producer = kafka.producer()
  let count = 0
  const send = () =>
    producer.send({
      topic: 'clicks',
      key: count++ % 5 === 0 ? `customer-${count}` : 'customer-42',
      value: randomBytes(2000),
    })
  const timer = setInterval(() => void Promise.allSettled(Array.from({ length: 10 }, send)), 100)
  try {
    const hot = await shell.run(...readBlocks(PAGE, 'Hot partitions'))
    log.check(
      'the hot key is named',
      /^clicks-\d is hot.*\n +key customer-42: 9\d %/.test(hot),
      hot,
    )
    const acl = {
      resourceType: 'TOPIC',
      resourceName: 'clicks',
      patternType: 'LITERAL',
      principal: 'User:ANONYMOUS',
      host: '*',
    } as const
    await admin.createAcls([{ ...acl, operation: 'ALL', permissionType: 'ALLOW' }])
    await admin.createAcls([{ ...acl, operation: 'READ', permissionType: 'DENY' }])
    const rejected = await shell.run(`samsa balance find-hot ${QUICKLY.join(' ')}`)
    log.check(
      'without Read no key is shown',
      /is hot.*\n +The keys need the permission Read on clicks.\n$/.test(rejected),
      rejected,
    )
    await shell.rejects(
      `samsa balance apply --timeout 1s ${QUICKLY.join(' ')} busy.traffic=50000`,
      /traffic of the clients is above/,
    )
    log.equal(
      'nothing has moved in a busy cluster',
      (await fetchLayout(admin)).get('bulk-0'),
      [1, 3],
    )
  } finally {
    clearInterval(timer)
  }
}

async function newBroker({ cluster, admin, shell, log }: Scene): Promise<void> {
  const before = [...(await fetchLayout(admin))]
  const plan = await shell.run(...readBlocks(PAGE, 'A dry run'))
  log.check(
    'the plan explains its moves',
    /^bulk-1: 1,3 -> .*\n +racks: 2 of its replicas are in rack rack1/m.test(plan),
    plan,
  )
  log.equal('a plan changes nothing', [...(await fetchLayout(admin))], before)

  const rate = 100_000
  await using killed = new SamsaProcess()
  await killed.start(
    ['balance', 'apply', '-b', cluster.node(1).bootstrap, '--throttle', `${rate}`, ...QUICKLY],
    /Moving/,
  )
  await eventually('a batch runs', async () =>
    (await admin.listPartitionReassignments()).length > 0 ? undefined : killed.output,
  )
  await killed.stop('SIGKILL')
  await sleep(5000)
  log.check(
    'the throttle holds the copies back',
    (await admin.listPartitionReassignments()).length > 0,
  )
  log.check('the killed balancer has left its throttles', (await fetchThrottles(admin)).length > 0)
  await shell.run('samsa balance cancel')
  log.equal(
    'moves and throttles after the cancellation',
    [await admin.listPartitionReassignments(), await fetchThrottles(admin)],
    [[], []],
  )

  await shell.run(
    ...readBlocks(PAGE, 'Moving'),
    `samsa balance apply ${QUICKLY.join(' ')} cooldown.ms=0`,
  )
  const layout = await fetchLayout(admin)
  const sizes = [...(await admin.describeLogDirs([1, 2, 3, 4])).all().values()].map((directories) =>
    directories
      .flatMap(({ replicas }) => replicas)
      .reduce((sum, { sizeBytes }) => sum + sizeBytes / MIB, 0),
  )
  log.note(`MiB by broker: ${sizes.map(Math.round).join(', ')}`)
  log.check('the disks are even', Math.max(...sizes) < 1.3 * Math.min(...sizes), sizes.join())
  log.check(
    'each partition is in both racks',
    [...layout.values()].every((replicas) => new Set(replicas.map((id) => id % 2)).size === 2),
  )
  const again = await shell.run(`samsa balance plan ${QUICKLY.join(' ')} cooldown.ms=0`)
  log.check('a second plan is empty', again.includes('Nothing to move'), again)
  log.equal('throttles after the run', await fetchThrottles(admin), [])
}

/** Two balancers run. With Samsa, one of them is in broker 2. */
async function continuously(
  { cluster, admin, shell, log }: Scene,
  isHosted: boolean,
): Promise<void> {
  await cluster.node(2).stop()
  if (isHosted)
    cluster.node(2).configure({ 'balance.enable': 'true', 'balance.interval.ms': '2000' })
  await shell.run(
    `kafka-configs --bootstrap-server $SAMSA_BOOTSTRAP_SERVERS --broker 3 --alter --add-config 'cordoned.log.dirs=*'`,
  )
  await using first = new SamsaProcess()
  await using second = new SamsaProcess()
  const args = ['balance', 'apply', '--continuous', '-b', cluster.node(1).bootstrap, ...QUICKLY]
  const before = [...(await fetchLayout(admin))]
  await first.start(args, /Waiting: Broker 2 .* is down/)
  log.equal('nothing moves while a broker is down', [...(await fetchLayout(admin))], before)
  if (isHosted) log.equal('the exit code after SIGTERM', await first.stop(), 0)
  else await second.start(args)
  await cluster.node(2).start()
  const isEmpty = async (): Promise<boolean> =>
    [...(await fetchLayout(admin)).values()].every((replicas) => !replicas.includes(3))
  await eventually(
    'the cordoned broker is empty',
    async () => ((await isEmpty()) ? undefined : first.output + second.output),
    PATIENCE_MS,
  )
  if (isHosted)
    log.check(
      'the broker logs its moves',
      cluster.node(2).output().includes('leaving: broker 3 is leaving'),
    )
  await shell.run(`samsa balance apply ${QUICKLY.join(' ')} --topic bulk --replication-factor 3`)
  log.equal(
    'the replicas of bulk',
    (await fetchLayout(admin)).get('bulk-7')?.toSorted((a, b) => a - b),
    [1, 2, 4],
  )
  await Promise.all([first.stop(), second.stop()])
  await eventually('no throttle is left', async () => (await fetchThrottles(admin))[0], PATIENCE_MS)
}

async function fetchLayout(admin: Admin): Promise<Map<string, readonly number[]>> {
  const names = (await admin.listTopics({ includeInternal: true })).map(({ name }) => name)
  const topics = [...(await admin.describeTopics(names)).all().values()]
  return new Map(
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partition, replicas }) => [`${name}-${partition}`, replicas] as const),
    ),
  )
}

async function fetchThrottles(admin: Admin): Promise<string[]> {
  const topics = (await admin.listTopics({ includeInternal: true })).map(
    ({ name }) => ({ type: 'TOPIC', name }) as const,
  )
  const described = await admin.describeConfigs([
    ...topics,
    ...[1, 2, 3, 4].map((id) => ({ type: 'BROKER', name: `${id}` }) as const),
  ])
  return [...described.all()].flatMap(([resource, entries]) =>
    entries.flatMap(({ name, source }) =>
      name.includes('throttled') && source.startsWith('DYNAMIC') ? `${resource} ${name}` : [],
    ),
  )
}
