import { partitionKey } from '@samsa/client'
import type { Kafka, Metric, Producer } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import { createMissingTopic } from '@samsa/service-kit/topics'
import { REPORTS_TOPIC } from '@samsa/stdx/inventory'

import { existingTopics } from '../group/topic-setup.ts'
import type { Application } from '../runtime/application.ts'
import type { ThreadMetadata } from '../runtime/events.ts'
import type { ThreadClients } from '../runtime/thread-clients.ts'
import type { TopologyNode } from '../topology/plan.ts'
import type { StreamsState } from './streams-state.ts'

export interface ReportedNode {
  readonly name: string
  readonly kind: 'source' | 'processor' | 'sink'
  readonly subtopology: number
  readonly children: readonly string[]
  /** Names, or a pattern between slashes. Empty for a sink that chooses its topics. */
  readonly topics: readonly string[]
  readonly stores: readonly string[]
  /** The records that the node receives in this instance, over all of its tasks. */
  readonly recordsPerSecond: number
}

/**
 * What a running instance publishes about itself, as JSON with the key
 * `<application.id>/<instance id>`.
 */
export interface StreamsReport {
  readonly version: 1
  readonly applicationId: string
  readonly instanceId: string
  readonly state: StreamsState
  readonly reportedAtMs: number
  readonly intervalMs: number
  readonly nodes: readonly ReportedNode[]
  readonly threads: readonly ThreadMetadata[]
}

const TOPIC_CONFIG = { 'retention.ms': '3600000', 'segment.ms': '600000' }
/** An instance counts as gone after this many intervals without a report. */
const MISSED_REPORTS = 3
const LOOK_BACK_MS = 300_000

/** Publishes the reports of one instance. */
export class Reporter {
  readonly #app: Application
  readonly #clients: ThreadClients
  #producer: Producer | undefined

  constructor(app: Application, clients: ThreadClients) {
    this.#app = app
    this.#clients = clients
  }

  async publish(
    state: StreamsState,
    threads: readonly ThreadMetadata[],
    metrics: readonly Metric[],
  ): Promise<void> {
    const {
      config: { applicationId, topologyReportIntervalMs: intervalMs },
      plan,
      instanceId,
      world,
    } = this.#app
    const rates = Map.groupBy(
      metrics.filter(({ name }) => name === 'process-rate'),
      ({ tags }) => tags['processor-node-id'],
    )
    const groups = [
      ...plan.subtopologies,
      ...plan.globalStores.map(({ id, source, processor }) => ({ id, nodes: [source, processor] })),
    ]
    const nodes = groups.flatMap((group) =>
      group.nodes.map((node) => reportedNode(node, group.id, rates.get(node.name) ?? [])),
    )
    const report: StreamsReport = {
      version: 1,
      applicationId,
      instanceId,
      state,
      reportedAtMs: world.clock.nowMs(),
      intervalMs,
      nodes,
      threads,
    }
    this.#producer ??= await this.#open()
    await this.#producer.send({
      topic: REPORTS_TOPIC,
      key: `${applicationId}/${instanceId}`,
      value: JSON.stringify(report),
    })
  }

  async close(): Promise<void> {
    await this.#producer?.close({ timeoutMs: 0 })
  }

  async #open(): Promise<Producer> {
    const { admin, signal } = this.#clients
    if ((await existingTopics(admin, [REPORTS_TOPIC])).size === 0) {
      const topic = {
        name: REPORTS_TOPIC,
        partitions: 1,
        replicationFactor: this.#app.config.replicationFactor,
        configs: TOPIC_CONFIG,
      }
      await createMissingTopic(admin, topic)
    }
    signal.throwIfAborted()
    return this.#clients.producer(false)
  }
}

function reportedNode(
  node: TopologyNode,
  subtopology: number,
  rates: readonly Metric[],
): ReportedNode {
  const recordsPerSecond = rates.reduce((sum, { value }) => sum + value, 0)
  const common = {
    name: node.name,
    kind: node.kind,
    subtopology,
    children: [],
    topics: [],
    stores: [],
    recordsPerSecond,
  }
  if (node.kind === 'sink')
    return { ...common, topics: typeof node.topic === 'string' ? [node.topic] : [] }
  if (node.kind === 'processor') return { ...common, children: node.children, stores: node.stores }
  return {
    ...common,
    children: node.children,
    topics: node.topics instanceof RegExp ? [String(node.topics)] : node.topics,
  }
}

/**
 * The newest report of each instance, of all applications, that is running at `nowMs` and has
 * reported within five minutes.
 */
export async function readStreamsReports(kafka: Kafka, nowMs: number): Promise<StreamsReport[]> {
  await using consumer = kafka.consumer({
    allowAutoCreateTopics: false,
    autoOffsetReset: 'earliest',
  })
  if (!(await consumer.listTopics()).includes(REPORTS_TOPIC)) return []
  const newest = new Map<string, StreamsReport>()
  for (const { partition } of await consumer.partitionsFor(REPORTS_TOPIC)) {
    const [place, key] = [
      { topic: REPORTS_TOPIC, partition },
      partitionKey(REPORTS_TOPIC, partition),
    ]
    const end = (await consumer.endOffsets([place])).get(key) ?? 0
    const first = (
      await consumer.offsetsForTimes([{ ...place, timestamp: Math.max(0, nowMs - LOOK_BACK_MS) }])
    ).get(key)
    for await (const { value } of toolkit.recordsIn(
      consumer,
      { ...place, start: first?.offset ?? end, end },
      { patienceMs: 60_000 },
    )) {
      const report = parseReport(value)
      if (report !== undefined) newest.set(report.instanceId, report)
    }
  }
  return [...newest.values()].filter(
    (report) => nowMs - report.reportedAtMs <= MISSED_REPORTS * report.intervalMs,
  )
}

function parseReport(bytes: Buffer | null): StreamsReport | undefined {
  try {
    const report: StreamsReport = JSON.parse(String(bytes))
    return report.version === 1 && Array.isArray(report.nodes) && Array.isArray(report.threads)
      ? report
      : undefined
  } catch {
    return undefined
  }
}
