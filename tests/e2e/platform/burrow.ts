// BURROW and KAFKA_EXPORTER are the paths of these programs, from the versions 1.9 and 1.11. With
// REWRITE=1 the suite records Burrow's verdicts for the tests of the monitor.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { Kafka } from '@samsa/client'
import { Prng } from '@samsa/stdx'
import { MONITOR_TOPIC } from '@samsa/stdx/inventory'
import { repositoryDir } from '../../harness/artifacts.ts'
import { sleep, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'

const GROUPS = Array.from({ length: 200 }, (_, at) => `g${at}`)
const STEPS = 13
const RECORDS_PER_STEP = 10
/** Longer than either side keeps a status. */
const SETTLE_MS = 3000
const CONSUMER = '/v3/kafka/local/consumer'
const PATHS = [
  ...[
    '',
    '/other',
    '/other/topic',
    '/other/consumer',
    '/local/topic',
    '/local/topic/none',
    '/local/topic/orders',
    '/local/topic/orders/consumers',
  ].map((path) => `/v3/kafka${path}`),
  ...[
    '',
    '/none',
    '/none/status',
    ...GROUPS.flatMap((id) => [`/${id}`, `/${id}/status`, `/${id}/lag`]),
  ].map((path) => CONSUMER + path),
  '/v3/config/cluster',
  '/v3/config/storage/none',
  '/v3/admin/loglevel',
  '/none',
]

export const burrow: Suite = {
  name: 'lag-burrow',
  title: 'the lag monitor beside Burrow and kafka_exporter, on random sequences of commits',
  ownNode: true,
  async run({ target, log }) {
    const { BURROW, KAFKA_EXPORTER, REWRITE } = process.env
    if (BURROW === undefined || KAFKA_EXPORTER === undefined)
      return log.skip('BURROW and KAFKA_EXPORTER are not set')
    await using stack = new AsyncDisposableStack()
    const node = stack.adopt(
      await BrokerNode.start(target, { settings: { 'offsets.topic.num.partitions': '2' } }),
      (started) => started.kill().then(() => started.remove()),
    )
    const traffic = new Traffic(stack.use(new Kafka({ bootstrapServers: node.bootstrap })))
    await traffic.prepare()
    const [ours, theirs, exporter] = [await freePort(), await freePort(), await freePort()]
    const monitor = stack.use(new SamsaProcess())
    await monitor.start(
      ['monitor', '-b', node.bootstrap, '-p', `${ours}`, '--override', 'interval.ms=800'],
      /listening/,
    )
    writeFileSync(join(monitor.dir, 'burrow.json'), burrowConfig(node.bootstrap, theirs))
    // Without concurrent.enable, a scrape can lack the last sample.
    const exporting = [
      '--concurrent.enable',
      `--kafka.server=${node.bootstrap}`,
      '--kafka.version=3.6.0',
      `--web.listen-address=127.0.0.1:${exporter}`,
    ]
    for (const child of [
      start(BURROW, [], { cwd: monitor.dir }),
      start(KAFKA_EXPORTER, exporting),
    ]) {
      for (const stream of [child.stdout, child.stderr]) stream.resume()
      stack.defer(() => void child.kill('SIGKILL'))
    }
    await monitor.serves(`http://127.0.0.1:${theirs}/v3/kafka/local/topic`, /orders/)

    const produce = async (): Promise<void> => {
      await traffic.produce()
      await monitor.serves(
        `http://127.0.0.1:${theirs}/v3/kafka/local/topic/orders`,
        new RegExp(`\\[${traffic.end},`),
      )
      await nextRound(ours)
    }
    for (let step = 0; step < STEPS; step++) {
      await produce()
      await traffic.commit(step)
    }
    // Then all recent end offsets are the last one.
    await sleep(10_000)
    const verdicts = await fetchVerdicts(theirs, [traffic.end])
    await compareResponses(log, ours, theirs)
    await produce()
    await sleep(SETTLE_MS / 2)
    verdicts.push(...(await fetchVerdicts(theirs, [traffic.end - RECORDS_PER_STEP, traffic.end])))
    await compareResponses(log, ours, theirs)
    await compareMetrics(log, ours, exporter, /^kafka_/)
    // Statuses depend on the moment, and were compared above.
    await compareMetrics(log, ours, theirs, /^burrow_(?!\w+status)/)
    await monitor.serves(
      `http://127.0.0.1:${ours}/flows/orders`,
      target === 'kafka' ? /"writers":null/ : /"writers":\[\{"clientId":"checkout"/,
    )
    const byStatus = Map.groupBy(verdicts, (line) => line.split(' ')[0])
    log.equal('the number of statuses that have occurred', byStatus.size, 5)
    log.note(
      `${2 * PATHS.length} responses; ${Array.from(byStatus, ([status, { length }]) => `${length} ${status}`).join(', ')}`,
    )
    if (REWRITE === '1')
      writeFileSync(
        join(repositoryDir, 'packages/services/monitor/testdata/burrow-verdicts.txt'),
        `${verdicts.sort().join('\n')}\n`,
      )
  },
}

/**
 * Each group has a speed and a time in which it is active. Sometimes it jumps back, or to the end.
 */
class Traffic {
  end = 0
  readonly #kafka: Kafka
  readonly #random = new Prng(1)
  readonly #offsets = new Map<string, number>()

  constructor(kafka: Kafka) {
    this.#kafka = kafka
  }

  /** Burrow does not start without __consumer_offsets. */
  async prepare(): Promise<void> {
    await using admin = this.#kafka.admin()
    await admin.createTopics([{ name: 'orders', partitions: 2 }])
    await admin.listConsumerGroupOffsets({ none: null })
  }

  async produce(): Promise<void> {
    await using producer = this.#kafka.producer({ clientId: 'checkout' })
    await Promise.all(
      Array.from({ length: RECORDS_PER_STEP }, () =>
        producer.send({ topic: 'orders', partition: 0, value: 'x' }),
      ),
    )
    this.end += RECORDS_PER_STEP
  }

  async commit(step: number): Promise<void> {
    await using admin = this.#kafka.admin()
    const commits = GROUPS.map(async (groupId, at) => {
      const hasStopped = at % 7 === 0 && step > at % STEPS
      const startsLater = at % 7 === 1 && step < at % STEPS
      if (hasStopped || startsLater) return
      const jump =
        [-15, -3, 1000][this.#random.below(30)] ?? [0, 4, 10, this.#random.below(14)][at % 4] ?? 0
      const offset = Math.max(0, Math.min(this.end, (this.#offsets.get(groupId) ?? 0) + jump))
      this.#offsets.set(groupId, offset)
      await admin.alterConsumerGroupOffsets(groupId, [{ topic: 'orders', partition: 0, offset }])
    })
    await Promise.all(commits)
    await sleep(SETTLE_MS / 2)
  }
}

/**
 * Waits for a whole round of the monitor, so that both sides see records and commits in the same
 * order.
 */
async function nextRound(port: number): Promise<void> {
  const nowMs = Date.now()
  await eventually('the monitor has completed a round', async () => {
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
    return 1000 * Number(/^samsa_monitor_updated\S+ (.+)/m.exec(metrics)?.[1]) > nowMs
      ? undefined
      : 'not yet'
  })
}

function burrowConfig(bootstrap: string, port: number): string {
  const kafka = { 'class-name': 'kafka', servers: [bootstrap], 'client-profile': 'default' }
  return JSON.stringify({
    'client-profile': { default: { 'kafka-version': '3.6.0' } },
    cluster: { local: { ...kafka, 'offset-refresh': 1 } },
    consumer: { local: { ...kafka, cluster: 'local' } },
    // Burrow reports its own position as a group.
    storage: { default: { 'class-name': 'inmemory', 'group-denylist': '^burrow-' } },
    evaluator: { default: { 'class-name': 'caching', 'expire-cache': 1 } },
    httpserver: { default: { address: `127.0.0.1:${port}` } },
  })
}

/** The monitor creates its own topic and writes alerts to it at any moment. */
const isStable = (text: string): boolean => !text.includes(MONITOR_TOPIC)

/** Without the times at which a side has seen a commit, and with names in order. */
async function fetchResponse(port: number, path: string) {
  const response = await fetch(`http://127.0.0.1:${port}${path}`)
  const comparable = (key: string, value: unknown): unknown =>
    key === 'observedAt'
      ? 0
      : Array.isArray(value) && typeof value[0] === 'string'
        ? value.map(String).filter(isStable).sort()
        : value
  return { ...JSON.parse(await response.text(), comparable), httpStatus: response.status }
}

/** A group becomes STOP at slightly different times on the two sides, so a difference must last. */
async function compareResponses(log: Transcript, ours: number, theirs: number): Promise<void> {
  const both = (path: string): Promise<unknown[]> =>
    Promise.all([fetchResponse(ours, path), fetchResponse(theirs, path)])
  const different: string[] = []
  for (const path of PATHS)
    if (!(await both(path).then(([a, b]) => isDeepStrictEqual(a, b)))) different.push(path)
  await sleep(SETTLE_MS)
  for (const path of different)
    await both(path).then(([a, b]) =>
      log.check(path, isDeepStrictEqual(a, b), JSON.stringify([a, b])),
    )
}

async function compareMetrics(
  log: Transcript,
  ours: number,
  theirs: number,
  names: RegExp,
): Promise<void> {
  const samplesAt = async (port: number): Promise<Set<string>> => {
    const lines = (await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()).split('\n')
    return new Set(
      lines.filter(
        (line) =>
          names.test(line) && isStable(line) && !line.startsWith('kafka_exporter_build_info'),
      ),
    )
  }
  const [own, expected] = [await samplesAt(ours), await samplesAt(theirs)]
  log.equal(
    `different samples of ${names}`,
    [...own.symmetricDifference(expected)].slice(0, 10),
    [],
  )
  log.note(`${expected.size} samples of ${names}`)
}

/**
 * A line has the status, the recent end offsets, and `age in ms,offset,lag` of each commit.
 * Verdicts at the edge of STOP are left out.
 */
async function fetchVerdicts(port: number, recentEnds: readonly number[]): Promise<string[]> {
  const lines: string[] = []
  for (const groupId of GROUPS) {
    const {
      status,
      start: first,
      end: last,
    } = (await fetchResponse(port, `${CONSUMER}/${groupId}/lag`)).status.partitions[0]
    const nowMs = Date.now()
    if (Math.abs(nowMs - 2 * last.timestamp + first.timestamp) < SETTLE_MS) continue
    const window: (Record<'timestamp' | 'offset' | 'lag', number> | null)[] = (
      await fetchResponse(port, `${CONSUMER}/${groupId}`)
    ).topics.orders[0].offsets
    const commits = window.flatMap((commit) =>
      commit === null ? [] : `${nowMs - commit.timestamp},${commit.offset},${commit.lag}`,
    )
    lines.push([status, recentEnds.join(), ...commits].join(' '))
  }
  return lines
}
