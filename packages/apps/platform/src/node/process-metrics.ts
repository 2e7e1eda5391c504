import { readdirSync, readFileSync, statSync } from 'node:fs'
import { addProcessMetrics, MetricRegistry } from '@samsa/metrics'
import type { ProcessUsage } from '@samsa/metrics'
import { unlessThrown } from '@samsa/stdx'

// Other systems than Linux have no /proc, and a container may forbid part of it.

/** Kafka's metrics of a process's files and disks, as Linux reports them (KIP-551, KIP-1291). */
const DISK = [
  'read_bytes',
  'write_bytes',
  'rchar',
  'wchar',
  'syscr',
  'syscw',
  'cancelled_write_bytes',
] as const

/**
 * Kafka has threads for each of these. Here they all are the share of time in which the event loop
 * waits, from 0 to 1.
 */
const IDLE_GAUGES = [
  'kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent',
  'kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent',
  'kafka.server:type=KafkaRequestHandlerPool,name=BrokerRequestHandlerAvgIdlePercent',
  'kafka.server:type=KafkaRequestHandlerPool,name=ControllerRequestHandlerAvgIdlePercent',
  'kafka.server:type=MetadataLoader,name=AvgIdleRatio',
  'kafka.controller:type=ControllerEventManager,name=AvgIdleRatio',
]
const IDLE_WINDOW_MS = 10_000

/** A registry with the metrics of this process: CPU, memory, files and, on Linux, disks. */
export function processRegistry(nowMs: number): MetricRegistry {
  const registry = new MetricRegistry(nowMs)
  // Counting costs a little in each collection, so it begins with the first scrape.
  let collections: ProcessUsage['collections']
  addProcessMetrics(registry, () => ({
    ...processUsage(),
    collections: (collections ??= countCollections()),
  }))
  const idle = idleShare()
  for (const name of IDLE_GAUGES) registry.gauge(name, idle)
  registry.collect((into) =>
    into.add(
      'kafka_network_socketserver_networkprocessoravgidle_percent',
      'gauge',
      "With Strimzi's name.",
      {},
      idle(),
    ),
  )
  registry.gauge('kafka.network:type=Processor,name=IdlePercent', idle, { networkProcessor: '0' })
  registry.attribute('kafka.server:type=raft-metrics', 'poll-idle-ratio-avg', idle)
  registry.attribute('kafka.server:type=group-coordinator-metrics', 'thread-idle-ratio-avg', idle)
  registry.attribute('kafka.server:type=app-info', 'start-time-ms', () =>
    Math.round(performance.timeOrigin),
  )
  if (ioCounters() === undefined) return registry
  for (const type of ['KafkaServer', 'ControllerServer']) {
    for (const counter of DISK) {
      const name = `linux-disk-${counter.replaceAll('_', '-')}`
      registry.gauge(
        `kafka.server:type=${type},name=${name}`,
        () => ioCounters()?.get(counter) ?? Number.NaN,
      )
    }
  }
  return registry
}

/** Measures since a scrape that is at least one window old. */
function idleShare(): () => number {
  let older = performance.eventLoopUtilization()
  let newer = older
  return () => {
    const { idle, active } = performance.eventLoopUtilization(newer)
    if (idle + active >= IDLE_WINDOW_MS)
      [older, newer] = [newer, performance.eventLoopUtilization()]
    return 1 - performance.eventLoopUtilization(older).utilization
  }
}

function countCollections(): { count: number; seconds: number } {
  const total = { count: 0, seconds: 0 }
  new PerformanceObserver((pauses) => {
    for (const { duration } of pauses.getEntries()) {
      total.count++
      total.seconds += duration / 1000
    }
  }).observe({ type: 'gc' })
  return total
}

function processUsage(): ProcessUsage {
  const { user, system } = process.cpuUsage()
  const memory = process.memoryUsage()
  // From Linux 6.2 on the size is the number. Listing thousands would hold up the event loop.
  const openFiles = unlessThrown(
    () => statSync('/proc/self/fd').size || readdirSync('/proc/self/fd').length,
  )
  return {
    cpuSeconds: (user + system) / 1e6,
    residentBytes: memory.rss,
    heapUsedBytes: memory.heapUsed,
    heapCommittedBytes: memory.heapTotal,
    externalBytes: memory.external,
    startTimeSeconds: (Date.now() - process.uptime() * 1000) / 1000,
    threads: unlessThrown(() => readdirSync('/proc/self/task').length),
    maxFiles: unlessThrown(() =>
      Number(
        /Max open files\s+(\d+)/.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1] ?? Infinity,
      ),
    ),
    ...(openFiles === undefined ? {} : { openFiles }),
  }
}

function ioCounters(): ReadonlyMap<string, number> | undefined {
  const text = unlessThrown(() => readFileSync('/proc/self/io', 'utf8'))
  if (text === undefined) return undefined
  return new Map(
    text
      .split('\n')
      .map((line): [string, number] => [line.split(':')[0] ?? '', Number(line.split(':')[1])]),
  )
}
