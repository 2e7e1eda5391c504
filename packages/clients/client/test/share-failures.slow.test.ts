import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { ClientCluster } from '../scenarios/client-cluster.ts'
import { Kafka } from '../src/index.ts'
import type { ShareConsumer, ShareConsumerConfig, ShareRecord } from '../src/index.ts'

const MINUTE_MS = 60_000

interface Plan {
  readonly jobs: number
  readonly partitions?: number
  readonly workers?: number
  readonly limit?: number
}

type Handler = (job: ShareRecord) => Promise<void>

const FORMS = {
  run: (consumer, eachRecord) => consumer.run({ concurrency: 20, eachRecord, onError() {} }),
  async loop(consumer, handle) {
    for await (const job of consumer) await handle(job)
  },
  async poll(consumer, handle) {
    for (;;) for (const job of await consumer.poll()) await handle(job)
  },
} satisfies Record<string, (consumer: ShareConsumer, handle: Handler) => Promise<void>>

/** A share group with numbered jobs, and workers on machines of their own. */
class Queue {
  readonly lines: string[] = []
  readonly done = new Set<number>()
  readonly cluster = new ClientCluster(1, (line) => {
    if (line.startsWith('WARN')) this.lines.push(line)
  })
  attempts = 0
  readonly #plan: Plan

  private constructor(plan: Plan) {
    this.#plan = plan
  }

  static async open(plan: Plan): Promise<Queue> {
    const { jobs, partitions = 1, limit = 5 } = plan
    const queue = new Queue(plan)
    await queue.cluster.ready()
    await queue.cluster.client(async (connect) => {
      await using kafka = connect()
      const [admin, producer] = [kafka.admin(), kafka.producer()]
      ;(await admin.createTopics([{ name: 'jobs', partitions }])).all()
      const configs = [
        { name: 'share.auto.offset.reset', value: 'earliest', operation: 'SET' },
        { name: 'share.delivery.count.limit', value: `${limit}`, operation: 'SET' },
      ] as const
      ;(await admin.incrementalAlterConfigs([{ type: 'GROUP', name: 'g', configs }])).all()
      await Promise.all(
        Array.from({ length: jobs }, (_, job) =>
          producer.send({ topic: 'jobs', partition: job % partitions, value: `${job}` }),
        ),
      )
    })
    return queue
  }

  /** A job is done if `work` returns. After `crash`, its worker starts again. */
  start(
    work: (job: number, world: World, crash: () => Promise<never>) => unknown,
    form: keyof typeof FORMS = 'run',
    config: ShareConsumerConfig = {},
  ): void {
    const { simulation, logging } = this.cluster
    for (let index = 0; index < (this.#plan.workers ?? 1); index++) {
      const machine = simulation.node(`worker${index}`, async (world) => {
        const crash = (): Promise<never> => {
          world.clock.after(0, () => {
            machine.kill()
            machine.start()
          })
          return new Promise(() => {})
        }
        const kafka = new Kafka({
          bootstrapServers: 'broker:9092',
          logger: logging.logger('client'),
          world,
        })
        const consumer = kafka.shareConsumer({ groupId: 'g', fetchMaxWaitMs: 5000, ...config })
        await FORMS[form](consumer.subscribe('jobs'), async ({ value }) => {
          this.attempts++
          await work(Number(String(value)), world, crash)
          this.done.add(Number(String(value)))
        })
      })
      machine.start()
    }
  }

  async pass(durationMs: number): Promise<void> {
    await this.cluster.simulation.until(() => false, durationMs)
  }

  /** Waits until all jobs are done, except for this many that the broker has dropped. */
  async ends(withinMs: number, bad = 0): Promise<void> {
    await this.pass(withinMs)
    const found = { done: this.done.size, dropped: 0, lag: 0 }
    await this.cluster.client(async (connect) => {
      await using kafka = connect()
      const offsets = (await kafka.admin().listShareGroupOffsets({ g: null })).one('g').all()
      for (const offset of offsets.values()) {
        found.dropped += offset?.dropped?.count ?? 0
        found.lag += offset?.lag ?? 0
      }
    })
    assert.deepEqual(found, { done: this.#plan.jobs - bad, dropped: bad, lag: 0 })
  }
}

for (const [outageMs, plan] of [
  [3000, { jobs: 1000 }],
  [100_000, { jobs: 1 }],
  [100_000, { jobs: 5, partitions: 3, workers: 3 }],
  [100_000, { jobs: 100, limit: 2 }],
  [70_000, { jobs: 6000, workers: 3 }],
  [5 * MINUTE_MS, { jobs: 6000, partitions: 4, workers: 2 }],
] as const) {
  test(`an outage of ${outageMs} ms costs no job: ${JSON.stringify(plan)}`, async () => {
    const queue = await Queue.open(plan)
    let isOver = false
    queue.start(async (_, { clock, random }) => {
      await sleep(clock, random.below(20))
      if (!isOver && queue.done.size >= Math.floor(plan.jobs / 3)) throw new Error('down')
    })
    await queue.pass(outageMs)
    const failures = queue.attempts - queue.done.size
    assert.ok(failures > 0 && failures < 20_000, `${failures} failures`)
    isOver = true
    await queue.ends(30_000)
  })
}

test('an outage for half of the jobs costs none', async () => {
  const queue = await Queue.open({ jobs: 5000 })
  let isOver = false
  queue.start((job) => assert.ok(isOver || job % 2 === 0))
  await queue.pass(MINUTE_MS)
  isOver = true
  await queue.ends(30_000)
})

test('two restarts during an outage cost no job', async () => {
  const queue = await Queue.open({ jobs: 50 })
  let [isOver, mustCrash] = [false, false]
  queue.start(async (_job, _world, crash) => {
    if (!mustCrash) return assert.ok(isOver)
    mustCrash = false
    await crash()
  })
  for (const crashes of [false, true, true]) {
    mustCrash = crashes
    await queue.pass(30_000)
  }
  isOver = true
  await queue.ends(30_000)
})

for (const [bad, isBad, healthyMs, endMs, plan] of [
  [1, (job: number) => job === 3, 2000, 20_000, { jobs: 100 }],
  [1, (job: number) => job === 99, 2000, 3 * MINUTE_MS, { jobs: 100 }],
  [300, (job: number) => job < 300, 3000, 3 * MINUTE_MS, { jobs: 400 }],
  [1, (job: number) => job === 3, 15_000, 0, { jobs: 10_000, workers: 3 }],
  [100, (job: number) => job % 100 === 0, 50_000, 8 * MINUTE_MS, { jobs: 10_000, workers: 3 }],
] as const) {
  test(`${bad} failing jobs let the others pass, and end in ${endMs} ms: ${JSON.stringify(plan)}`, async () => {
    const queue = await Queue.open(plan)
    queue.start(async (job, { clock }) => {
      await sleep(clock, 5)
      assert.ok(!isBad(job))
    })
    await queue.pass(healthyMs)
    assert.equal(queue.done.size, plan.jobs - bad)
    await queue.ends(endMs, bad)
    assert.match(
      queue.lines.join('\n'),
      /client: Share group g has given up offset \d+ of jobs-0: the delivery limit/,
    )
  })
}

for (const form of ['run', 'loop', 'poll'] as const) {
  for (const [bad, plan] of [
    [[0], { jobs: 40 }],
    [[21], { jobs: 60, partitions: 6 }],
    [[21], { jobs: 60, partitions: 6, limit: 3 }],
    [[21], { jobs: 60, partitions: 6, limit: 8 }],
    [[150], { jobs: 300, partitions: 8, workers: 3 }],
    [[3, 10, 17, 18, 40], { jobs: 100, partitions: 8 }],
    [[3, 10, 17, 18, 40], { jobs: 100, partitions: 8, workers: 3 }],
  ] as [number[], Plan][]) {
    test(`${form}: ${bad.length} crashing jobs take no others: ${JSON.stringify(plan)}`, async () => {
      const queue = await Queue.open(plan)
      queue.start(async (job, { clock }, crash) => {
        await sleep(clock, bad.includes(job) ? 15 : 20)
        if (bad.includes(job)) await crash()
      }, form)
      await queue.ends(4 * MINUTE_MS * bad.length, bad.length)
      assert.match(queue.lines.join('\n'), /dropped records without dead letters.*delivery limit/)
    })
  }
}

test('a last delivery starts after the running handlers, and none starts beside it', async () => {
  const queue = await Queue.open({ jobs: 2000 })
  let running = 0
  let beside: number[] = []
  queue.start(async (job, { clock, random }) => {
    const before = running++
    await sleep(clock, 200 + random.below(200))
    running--
    if (job !== 0) return
    beside = [before, running]
    throw new Error('bad')
  })
  await queue.ends(MINUTE_MS, 1)
  assert.deepEqual(beside, [0, 0])
  assert.match(queue.lines.join('\n'), /Delivery 5 of offset 0 of jobs-0 is its last/)
})

test('a long outage of the registry uses up no delivery', async () => {
  const queue = await Queue.open({ jobs: 10, limit: 2 })
  let isOver = false
  const prepare = () => (isOver ? undefined : Promise.reject(new Error('no registry')))
  const valueDeserializer = Object.assign((bytes: Buffer | null) => bytes, { prepare })
  queue.start(() => {}, 'poll', { valueDeserializer })
  await queue.pass(15 * MINUTE_MS)
  assert.match(queue.lines.join('\n'), /waits for the deserializer of offset 0.*no registry/)
  isOver = true
  await queue.ends(5000)
})

test('a run waits for a broker that is down, also with failed jobs', async () => {
  const queue = await Queue.open({ jobs: 100 })
  let isOver = false
  queue.start(() => assert.ok(isOver))
  await queue.pass(20_000)
  queue.cluster.broker.kill()
  await queue.pass(2 * MINUTE_MS)
  queue.cluster.broker.start()
  await queue.pass(30_000)
  isOver = true
  await queue.ends(30_000)
})
