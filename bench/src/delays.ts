// node bench/src/delays.ts [MILLIONS]: the memory of a scheduler with records that are due within
// 300 days, its start, its punctuality beside them, and its throughput when 300,000 records in random
// order are due at once. Values have 100 bytes.
import { Kafka } from '@samsa/client'
import { sleep } from '../../tests/harness/children.ts'
import { eventually } from '../../tests/harness/eventually.ts'
import { freePort } from '../../tests/harness/nodes.ts'
import { SamsaProcess } from '../../tests/harness/samsa-process.ts'
import { readUsage } from './process-tree.ts'
import type { Measures } from './session.ts'
import { printFigures } from './table.ts'

const [millions = 3] = process.argv.slice(2).map(Number)
const DAY_MS = 86_400_000
const BURST = 300_000
const measures: Measures = {}
const value = Buffer.alloc(100, 'x')

await using node = new SamsaProcess()
await node.start([
  'start',
  '--port',
  '0',
  '--without',
  'all',
  '--override',
  `http.listener=${await freePort()}`,
])
const bootstrap = node.row('Kafka')
await using kafka = new Kafka({ bootstrapServers: bootstrap })
await using producer = kafka.producer()
await using admin = kafka.admin()
await admin.createTopics([{ name: 'jobs', partitions: 1 }])
await switchDelays('enable')

async function switchDelays(verb: 'enable' | 'disable', ...flags: string[]): Promise<void> {
  const { code, stderr } = await node.run('delays', verb, 'jobs', ...flags, '-b', bootstrap)
  if (code !== 0) throw new Error(stderr)
}

async function fill(count: number, delayMs: () => number): Promise<void> {
  const record = () => ({
    value,
    headers: [{ key: 'delay-ms', value: String(Math.floor(delayMs())) }],
  })
  for (let sent = 0; sent < count; sent += 10_000)
    await producer.sendBatch(
      'jobs.delayed',
      Array.from({ length: Math.min(count, 10_000) }, record),
    )
}

async function metric(name: string): Promise<number> {
  return Number(
    new RegExp(`^samsa_delay_${name}\\S* (.*)`, 'm').exec(
      await (await fetch(node.row('Metrics'))).text(),
    )?.[1],
  )
}

const reach = (name: string, wanted: number): Promise<void> =>
  eventually(`${name} is ${wanted}`, async () =>
    (await metric(name)) === wanted ? undefined : String(await metric(name)),
  )

async function report(waiting: number): Promise<void> {
  await reach('waiting_records', waiting)
  measures[`MiB with ${waiting / 1e6} million waiting records`] = readUsage(node.pid).residentMib
}

await report(0)
for (let million = 1; million <= millions; million++) {
  await fill(1_000_000, () => DAY_MS + Math.random() * 299 * DAY_MS)
  await report(million * 1_000_000)
}

await using consumer = kafka.consumer({ autoOffsetReset: 'earliest' })
consumer.assign([{ topic: 'jobs', partition: 0 }])
async function receive(count: number): Promise<number[]> {
  const late: number[] = []
  while (late.length < count)
    for (const { headers } of await consumer.poll())
      late.push(
        Date.now() - Number(String(headers.find(({ key }) => key === 'delay-due-at')?.value)),
      )
  return late.sort((a, b) => a - b)
}

await fill(2000, () => 1000 + Math.random() * 10_000)
const late = await receive(2000)
measures['200 due records a second: late by, p50 ms'] = late[1000] ?? NaN
measures['200 due records a second: late by, p99 ms'] = late[1980] ?? NaN

await switchDelays('disable')
await eventually('the scheduler has stopped', async () =>
  Number.isNaN(await metric('waiting_records')) ? undefined : 'it runs',
)
await fill(BURST, () => Math.random() * 3000)
await sleep(3000)
await switchDelays('enable', '--deliver-existing')
const [startMs, cpuBefore] = [performance.now(), readUsage(node.pid).cpuSeconds]
const first = (await receive(1)).length
const [firstMs, cpuAtFirst] = [performance.now(), readUsage(node.pid).cpuSeconds]
measures['a scheduler takes over the queue: first delivery, s'] = (firstMs - startMs) / 1000
measures['a scheduler takes over the queue: CPU s'] = cpuAtFirst - cpuBefore
await receive(BURST - first)
measures['overdue records/s'] = (1000 * (BURST - first)) / (performance.now() - firstMs)
measures['MiB after the overdue records'] = readUsage(node.pid).residentMib
printFigures('Delayed delivery', [measures], 'Samsa: `--without all`')
