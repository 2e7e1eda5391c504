import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { errorByCode } from '@samsa/protocol'
import { RpcClient } from '@samsa/wire'
import { mustRun, sleep } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Lab } from '../../harness/lab/lab.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { checkDoctorNames } from './doctor.ts'
import { HEAP_LOADS, WIDTH } from './heap-loads.ts'
import type { HeapLoad } from './heap-loads.ts'
import { incident } from './incident.ts'

const MIB = 2 ** 20
const CONTAINER_MIB = 224
const HEAP_MIB = 80
const MOST_STEPS = 20_000

/**
 * Gives the processes of this suite the files of a container with a limit, in one version of
 * cgroups. The kernel does not enforce it.
 */
async function pretendContainer(version: 1 | 2): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), 'cgroup-'))
  mkdirSync(join(root, 'memory'))
  const file = version === 1 ? 'memory/memory.limit_in_bytes' : 'memory.max'
  writeFileSync(join(root, file), `${CONTAINER_MIB * MIB}\n`)
  await mustRun('mount', ['--bind', root, '/sys/fs/cgroup'])
}

async function metric(name: string): Promise<number> {
  const text = await (await fetch('http://kafka1:9404/metrics')).text()
  return Number(
    text
      .split('\n')
      .find((line) => line.startsWith(`${name} `))
      ?.slice(name.length),
  )
}

/** Runs the load until the node sheds it, and then for half as long again. */
async function overload(name: string, load: HeapLoad, log: Transcript): Promise<() => void> {
  const { network, clock } = createNodeWorld()
  const opened: RpcClient[] = []
  const connect = (): RpcClient => {
    const limits = { requestTimeoutMs: 60_000, connectTimeoutMs: 60_000 }
    const clientId = 'load'.padEnd(4000)
    const rpc = new RpcClient({ network, clock, host: 'kafka1', port: 9092, clientId, ...limits })
    opened.push(rpc)
    return rpc
  }
  const rpc = connect()
  const codes = new Set<number>()
  let firstShed = Infinity
  for (let step = 0; step < Math.min(MOST_STEPS, 1.5 * firstShed + 20); step++) {
    const results = await load(step, rpc, connect)
    for (const code of results) codes.add(code)
    const isRejected = results.some((code) => code !== 0)
    if (firstShed < Infinity || (step % 10 > 0 && !isRejected)) continue
    // The controller rejects a burst of partitions before they have filled the heap.
    const isNearLimit = (await metric('samsa_memory_heap_held_bytes')) > 0.65 * HEAP_MIB * MIB
    const rejections = await metric(`samsa_memory_guard_rejections_total{load="${name}"}`)
    if (isNearLimit && rejections > 0) firstShed = step
    else if (isRejected) await sleep(500)
  }
  const errors = [...codes].filter((code) => code !== 0).map((code) => errorByCode(code))
  const names = errors.map((error) => error.name).join() || 'no error'
  const heldMib = Math.round((await metric('samsa_memory_heap_held_bytes')) / MIB)
  log.note(`shed after ${firstShed} steps with ${names}; the heap holds ${heldMib} MiB`)
  log.check('the node sheds the load', firstShed < Infinity)
  log.check(
    'all errors are retriable',
    errors.every(({ retriable }) => retriable),
    names,
  )
  return () => opened.forEach((client) => client.close())
}

/** Each response has all of one kind of state, and must not need as much heap again. */
async function listAll({ bootstrap }: Lab): Promise<void> {
  await using kafka = new Kafka({ bootstrapServers: bootstrap })
  const admin = kafka.admin()
  const wide = Array.from({ length: WIDTH }, (_, partition) => ({ topic: 'wide', partition }))
  ;(await admin.describeProducers(wide)).all()
  const { groups } = await admin.listGroups()
  const query = Object.fromEntries(groups.map(({ groupId }) => [groupId, null]))
  ;(await admin.listConsumerGroupOffsets(query)).all()
  await admin.listTransactions()
}

async function play(lab: Lab, log: Transcript, name: string, load: HeapLoad): Promise<void> {
  const settings = { 'http.listener': 'kafka1:9404', 'transaction.state.log.num.partitions': '3' }
  const cluster = await lab.startCluster(['samsa'], { settings })
  const [{ admin }, node] = [cluster, cluster.node(1)]
  // The death of the node also ends this function, with an error that does not name the cause.
  using last = new DisposableStack()
  last.defer(() =>
    log.check('the node has survived', node.running, () => node.output().slice(-6000)),
  )
  log.equal('the limit', await metric('samsa_memory_heap_limit_bytes'), HEAP_MIB * MIB)
  await admin.createTopics([{ name: 'wide', partitions: WIDTH }, { name: 'orders' }])
  await using kafka = new Kafka({ bootstrapServers: lab.bootstrap })
  const producer = kafka.producer({ transactionalId: 'shop' })
  await producer.initTransactions()
  let offset = 0
  const work = async (): Promise<void> => {
    producer.beginTransaction()
    await producer.send({ topic: 'orders', value: 'x' })
    await producer.commitTransaction()
    const committed = { topic: 'orders', partition: 0, offset: ++offset }
    ;(await admin.alterConsumerGroupOffsets('shop', [committed])).all()
  }
  await work()

  const disconnect = await overload(name, load, log)
  await log.step('an application that was running continues', () => work().then(() => ''))
  await checkDoctorNames(lab, log, /Node 1 is near its memory limit: its heap holds [^,]*/)
  await log.step('two tools list its state at once', () =>
    Promise.all([lab, lab].map(listAll)).then(() => ''),
  )
  log.check('the node says so', node.output().includes('Rejecting new load'), node.output())

  disconnect()
  const topics = (await admin.listTopics()).map((topic) => topic.name)
  ;(await admin.deleteTopics(topics.filter((topic) => topic !== 'orders'))).all()
  // Deleting topics frees no members, transactional ids or sessions: those expire.
  if (['members', 'transactional-ids', 'fetch-sessions'].includes(name)) return
  await eventually('the node takes new load again', async () =>
    (await metric('samsa_memory_guard_shedding')) === 0 ? undefined : node.output().slice(-1000),
  )
  ;(await admin.createTopics([{ name: 'afterwards' }])).all()
}

export const fullHeap: readonly Suite[] = Object.entries(HEAP_LOADS).map(([name, load], index) =>
  incident({
    name: `heap-${name}`,
    title: `A node in a small container gets ever more ${name}, and sheds them`,
    async play(lab, { log }) {
      const hasV1 = /:memory:/.test(readFileSync('/proc/self/cgroup', 'utf8'))
      await pretendContainer(hasV1 && index % 2 === 0 ? 1 : 2)
      await play(lab, log, name, load)
    },
  }),
)
