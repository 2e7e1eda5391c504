import { messageOf, sum } from '@samsa/stdx'
import type { Output, TrafficApi, TrafficSample } from '../api/api.ts'
import { toHttpStatus } from '../server/failure.ts'
import type { Site } from '../server/site.ts'
import { listGroups } from './group-state.ts'
import { requireOnCluster, visibleTopics } from './lookups.ts'
import { fields, name, nothing, optional } from './operation.ts'
import type { Call, Operations } from './operation.ts'
import { scrape } from './scrape.ts'

type Metrics = Output<'metrics'>

const HISTORY_MS = 3_600_000
const MIN_DISTANCE_MS = 4000
/** After a longer pause, a rate would be an average that hides what has happened. */
const MAX_DISTANCE_MS = 60_000
/** The names of the JMX exporter's rules for Kafka. A counter without labels is that of all topics. */
const WANTED =
  /^kafka_server_brokertopicmetrics_bytes(in|out)_total |^kafka_network_requestmetrics_(total|local)timems\{.*request="(Produce|FetchConsumer)"/

/**
 * Samples are only taken for users, since a node may need credentials for its metrics. All users
 * who may scrape share them.
 */
const histories = new WeakMap<Site, { samples: TrafficSample[]; last: Metrics }>()

export const trafficOperations: Operations<keyof TrafficApi> = {
  throughput: {
    summary: 'Returns the records per second of a topic, a group or the cluster over time',
    kind: 'read',
    input: fields({ topic: optional(name), group: optional(name) }),
    async run(call, { topic, group }) {
      const { monitor } = call.site.cluster
      if (monitor === undefined) return []
      if (group !== undefined) {
        const isVisible = (await listGroups(call)).groups.some(({ groupId }) => groupId === group)
        return isVisible ? monitor.consumedHistory(group) : []
      }
      const names = (await visibleTopics(call))
        .map((visible) => visible.name)
        .filter((visible) => (topic === undefined ? !visible.startsWith('_') : visible === topic))
      return monitor.producedHistory(names)
    },
  },
  brokerTraffic: {
    summary: "Returns the brokers' bytes per second and latencies over time",
    kind: 'read',
    input: nothing,
    run: brokerTraffic,
  },
}

async function brokerTraffic(call: Call): Promise<Output<'brokerTraffic'>> {
  await requireOnCluster(call, 'DESCRIBE')
  const { site } = call
  const outcomes = await Promise.allSettled(
    (site.cluster.metricsUrls ?? []).map((url) => scrape(call, url, (line) => WANTED.test(line))),
  )
  const metrics = outcomes.flatMap((outcome) => ('value' in outcome ? outcome.value : []))
  const errors = outcomes.flatMap((outcome): unknown[] =>
    'reason' in outcome ? [outcome.reason] : [],
  )
  // The other brokers matter most while one is down. But a user who is rejected gets no history.
  const denial = errors.find((error) => toHttpStatus(error) < 500)
  if (denial !== undefined) throw denial
  const atMs = site.clock.nowMs()
  const { samples = [], last = [] } = histories.get(site) ?? {}
  const distanceMs = atMs - (samples.at(-1)?.atMs ?? 0)
  if (Math.abs(distanceMs) >= MIN_DISTANCE_MS) {
    const kept = samples.filter((sample) => sample.atMs > atMs - HISTORY_MS && sample.atMs < atMs)
    const before = distanceMs > 0 && distanceMs <= MAX_DISTANCE_MS ? last : []
    const sample = { atMs, ...toFigures(metrics, before, distanceMs) }
    histories.set(site, { samples: [...kept, sample], last: metrics })
  }
  return { samples: histories.get(site)?.samples ?? [], problems: errors.map(messageOf) }
}

function toFigures(now: Metrics, before: Metrics, distanceMs: number): Omit<TrafficSample, 'atMs'> {
  const rate = (suffix: string): number | null => {
    const increases = now
      .filter((metric) => metric.name.endsWith(suffix))
      .flatMap(({ source, name: metric, value }) => {
        const earlier = before.find((other) => other.source === source && other.name === metric)
        // A restart resets a counter.
        return earlier === undefined || earlier.value > value ? [] : value - earlier.value
      })
    return increases.length === 0 ? null : (1000 * sum(increases)) / distanceMs
  }
  const slowest = (suffix: string, request: string, quantile: RegExp): number | null => {
    const times = now
      .filter((metric) => metric.name.endsWith(suffix))
      .filter(({ labels }) => labels.includes(`request="${request}"`) && quantile.test(labels))
      .map(({ value }) => value)
    return times.length === 0 ? null : Math.max(...times)
  }
  const [median, p99] = [/quantile="0\.50?"/, /quantile="0\.99"/]
  return {
    bytesInPerSecond: rate('bytesin_total'),
    bytesOutPerSecond: rate('bytesout_total'),
    produceMedianMs: slowest('totaltimems', 'Produce', median),
    produceP99Ms: slowest('totaltimems', 'Produce', p99),
    fetchMedianMs: slowest('localtimems', 'FetchConsumer', median),
    fetchP99Ms: slowest('localtimems', 'FetchConsumer', p99),
  }
}
