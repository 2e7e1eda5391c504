import type { ShareConsumer } from '@samsa/client'
import { openShareConsumer } from '../cluster/clients.ts'
import { formatDate } from '../java/date-time.ts'
import { fixed } from '../java/number-text.ts'
import { JoptChecks, parseOrShowUsage } from '../options/jopt.ts'
import type { JoptOptions } from '../options/jopt.ts'
import {
  checkRenamedOptions,
  commonProperties,
  reportingInterval,
  warnOfTimeout,
} from '../perf/consumer-performance.ts'
import { metricsTable } from '../perf/metrics-table.ts'
import { plainTool } from '../plain-tool.ts'
import type { ToolIo } from '../tool-io.ts'
import { sharePerformanceOptions } from './options.ts'

const MB = 1024 * 1024

interface Progress {
  records: number
  bytes: number
}

interface Member extends Progress {
  readonly number: number
  readonly clientId: string
  readonly consumer: ShareConsumer
}

/** `kafka-share-consumer-perf-test`. Its `--threads` are consumers in one event loop. */
export const sharePerformance = plainTool(async (io, args) => {
  const options = parseOrShowUsage(io, sharePerformanceOptions, args)
  const checks = new JoptChecks(io, sharePerformanceOptions, options)
  checks.helpOrVersion('Measures how fast share consumers read a topic.')
  checks.required('topic', 'bootstrap-server')
  checkRenamedOptions(io, options, checks)
  if (!options.has('hide-header'))
    io.out(
      'start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms\n',
    )
  const properties = commonProperties(options)
    .set('group.id', options.text('group'))
    .set('fetch.max.bytes', options.text('fetch-size'))
  const name = properties.get('client.id') ?? 'perf-share-consumer-client'
  const count = options.int('threads') ?? 1
  const members: Member[] = []
  try {
    for (let number = 1; number <= count; number++) {
      const clientId = count === 1 ? name : `${name}-${number}`
      members.push({
        number,
        clientId,
        consumer: await openShareConsumer(properties.set('client.id', clientId)),
        records: 0,
        bytes: 0,
      })
    }
    await measure(io, options, members)
  } finally {
    await Promise.all(members.map(async ({ consumer }) => await consumer.close()))
  }
})

async function measure(
  io: ToolIo,
  options: JoptOptions,
  members: readonly Member[],
): Promise<void> {
  const wanted = options.int('messages') ?? options.int('num-records') ?? 0
  const timeoutMs = options.int('timeout') ?? 10_000
  const intervalMs = reportingInterval(options)
  const start = { timeMs: io.clock.nowMs(), records: 0, bytes: 0 }
  const total = { ...start }
  const line = (now: Progress, since = start): string =>
    figures(options, since, { ...now, timeMs: io.clock.nowMs() })
  const consume = async (member: Member): Promise<void> => {
    let reported = start
    let consumedMs = start.timeMs
    member.consumer.subscribe(options.text('topic'))
    while (
      total.records < wanted &&
      io.clock.nowMs() - consumedMs <= timeoutMs &&
      !io.interrupted.aborted
    ) {
      const records = await member.consumer.poll({ timeoutMs: 100 })
      if (records.length === 0) continue
      consumedMs = io.clock.nowMs()
      const bytes = records.reduce(
        (sum, record) =>
          sum + Math.max(0, record.serializedKeySize) + Math.max(0, record.serializedValueSize),
        0,
      )
      for (const progress of [member, total]) {
        progress.records += records.length
        progress.bytes += bytes
      }
      if (!options.has('show-detailed-stats') || consumedMs - reported.timeMs < intervalMs) continue
      io.out(`${line(member, reported)} for share consumer ${member.number}\n`)
      reported = { ...member, timeMs: consumedMs }
    }
  }
  await Promise.all(members.map(consume))
  for (const member of options.has('show-consumer-stats') ? members : []) {
    io.out(
      `Share consumer ${member.number} having client id ${member.clientId} consumption metrics- ${line(member)}\n`,
    )
  }
  if (total.records < wanted) warnOfTimeout(io, timeoutMs)
  io.out(`${line(total)}\n`)
  for (const { consumer } of members) {
    await consumer.commit()
    if (options.has('print-metrics')) io.out(metricsTable(consumer.metrics()))
  }
}

function figures(
  options: JoptOptions,
  from: Progress & { timeMs: number },
  to: typeof from,
): string {
  const elapsedMs = to.timeMs - from.timeMs
  const dates = [from, to].map(({ timeMs }) => formatDate(options.text('date-format'), timeMs))
  const rates = [(to.bytes - from.bytes) / MB, to.records - from.records].map((amount) =>
    fixed((1000 * amount) / elapsedMs, 4),
  )
  return [...dates, fixed(to.bytes / MB, 4), ...rates, to.records, elapsedMs].join(', ')
}
