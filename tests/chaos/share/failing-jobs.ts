import assert from 'node:assert/strict'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Kafka } from '@samsa/client'
import { chunksOf } from '@samsa/stdx'
import { programsDir } from '../../harness/artifacts.ts'
import { start } from '../../harness/children.ts'
import { Cluster } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite } from '../../harness/suite.ts'

const LOCK_MS = 4000
const MAX_BUFFER_MIB = 200
const WORKER = join(programsDir, 'members/queue-worker.ts')

/** Short times, so that locks expire and the partitions of a crashed worker move soon. */
export const settings = {
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.heartbeat.interval.ms': '500',
  'group.share.min.session.timeout.ms': '3000',
  'group.share.session.timeout.ms': '3000',
}

interface Scenario {
  readonly jobs: number
  /** What each job does in `queue-worker.ts`. */
  readonly action: (job: number) => string
  readonly form?: 'loop' | 'poll'
  readonly valueBytes?: number
  readonly group?: Readonly<Record<string, string>>
  /** The job that is never done. */
  readonly bad?: number
  readonly warning?: RegExp
}

const shortLock = { 'share.record.lock.duration.ms': String(LOCK_MS) }
const crash: Scenario = {
  jobs: 40,
  action: (job) => (job === 5 ? 'crash:80' : 'sleep:100'),
  bad: 5,
  warning: /Delivery \d of offset 1 of \S+-1 is its last/,
}

export const scenarios = {
  outage: { jobs: 5000, action: () => 'fail:3000' },
  'long-outage': { jobs: 5000, action: () => 'fail:70000', warning: /No handler .* succeeds/ },
  'long-outage-one-job': { jobs: 1, action: () => 'fail:70000' },
  poison: {
    jobs: 20_000,
    action: (job) => (job === 0 ? 'fail:Infinity' : 'sleep:0'),
    bad: 0,
    warning: /has given up offset 0 of poison-0/,
  },
  'crash-run': crash,
  'crash-loop': { ...crash, form: 'loop' },
  'crash-poll': { ...crash, form: 'poll' },
  'crash-limit-3': { ...crash, group: { 'share.delivery.count.limit': '3' } },
  'long-block': {
    jobs: 40,
    action: (job) => (job === 5 ? `block:${LOCK_MS + 500}` : 'block:0'),
    group: shortLock,
    warning: /The lock of .* has expired/,
  },
  'many-blocks': {
    jobs: 21,
    action: () => 'block:500',
    group: { 'share.record.lock.duration.ms': String(2 * LOCK_MS) },
  },
  compressed: { jobs: 600, action: () => 'sleep:2', valueBytes: 900_000, form: 'poll' },
} satisfies Record<string, Scenario>

/** Runs a worker, again after each crash, until the group has no lag. Returns a summary. */
export async function play(
  bootstrapServers: string,
  name: string,
  scenario: Scenario,
): Promise<string> {
  const { jobs, action, form = 'run', valueBytes = 1, group, bad, warning = /^/ } = scenario
  await using kafka = new Kafka({ bootstrapServers })
  const [admin, producer] = [kafka.admin(), kafka.producer({ compressionType: 'zstd' })]
  const partitions = Math.min(jobs, 4)
  ;(await admin.createTopics([{ name, partitions }])).all()
  const configs = Object.entries({ 'share.auto.offset.reset': 'earliest', ...group }).map(
    ([key, value]) => ({ name: key, value, operation: 'SET' as const }),
  )
  ;(await admin.incrementalAlterConfigs([{ type: 'GROUP', name, configs }])).all()
  const keys = Array.from({ length: jobs }, (_, job) => `${job}:${action(job)}`)
  const value = Buffer.alloc(valueBytes)
  for (const chunk of chunksOf([...keys.entries()], Math.ceil(1e6 / valueBytes)))
    await Promise.all(
      chunk.map(([job, key]) =>
        producer.send({ topic: name, partition: job % partitions, key, value }),
      ),
    )
  const open = new Set(keys.filter((_, job) => job !== bad))
  const seen = { starts: 0, repeats: 0, bufferMiB: 0 }
  let warnings = ''
  const startWorker = (): ReturnType<typeof start> => {
    const child = start(process.execPath, [WORKER, bootstrapServers, name, form])
    seen.starts++
    child.stderr.on('data', (chunk) => (warnings += chunk))
    createInterface(child.stdout).on('line', (line) => {
      const [, key = '', megabytes] = line.split(' ')
      if (!open.delete(key)) seen.repeats++
      seen.bufferMiB = Math.max(seen.bufferMiB, Number(megabytes))
    })
    return child
  }
  const startedMs = performance.now()
  let worker = startWorker()
  const whatIsLeft = async (): Promise<string | undefined> => {
    if (worker.exitCode !== null) worker = startWorker()
    if (open.size > 0 || !warning.test(warnings))
      return `${open.size} jobs; ${warnings.slice(-500)}`
    const offsets = (await admin.listShareGroupOffsets({ [name]: null })).one(name).all()
    return offsets.values().every((offset) => offset?.lag === 0) ? undefined : 'it has lag'
  }
  try {
    await eventually('the healthy jobs are done', whatIsLeft, 150_000)
  } finally {
    worker.kill('SIGKILL')
  }
  assert.ok(seen.bufferMiB < MAX_BUFFER_MIB, `${seen.bufferMiB} MiB of buffers`)
  if (bad === undefined) assert.doesNotMatch(warnings, /given up/)
  if (scenario.warning === undefined) assert.doesNotMatch(warnings, /expired/)
  return `${name}: ${Math.round((performance.now() - startedMs) / 1000)} s, ${JSON.stringify(seen)}`
}

export const failingJobs: Suite = {
  name: 'share-failures',
  title: 'a share consumer loses no healthy job to outages, crashes and a blocked event loop',
  ownNode: true,
  async run({ target, log }) {
    await using cluster = await Cluster.start([target], { settings })
    for (const [name, scenario] of Object.entries(scenarios)) {
      await log.step(name, async () => {
        log.note(await play(cluster.bootstrap, name, scenario))
        return 'done'
      })
    }
  },
}
