import { Exposition } from './exposition.ts'
import { DecayClock, Histogram } from './histogram.ts'
import { kafkaMetricKind } from './kafka-metrics.ts'
import { Meter } from './meter.ts'
import {
  attributeName,
  gaugeName,
  histogramName,
  isPercentMeter,
  meterName,
} from './prometheus-name.ts'
import type { Labels, PrometheusName } from './prometheus-name.ts'

const quantiles = [0.5, 0.75, 0.95, 0.98, 0.99, 0.999]
/** The exporter's rules put the digits of `50thPercentile` after `0.`. */
const quantileLabels = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999']

interface Entry<T> {
  readonly objectName: string
  readonly labels: Labels
  readonly metric: T
}

/**
 * Strimzi's rules, and so its KRaft dashboard, spell these beans differently. They get both names.
 */
const STRIMZI_PREFIXES: Readonly<Record<string, string>> = {
  'kafka.server:type=raft-metrics': 'kafka_server_raftmetrics',
  'kafka.server:type=raft-channel-metrics': 'kafka_server_raftchannelmetrics',
  'kafka.server:type=broker-metadata-metrics': 'kafka_server_brokermetadatametrics',
}

type Read = () => number | string

const noLabels: Labels = {}

/**
 * The metrics of one process with Kafka's JMX ObjectNames (Yammer's MetricsRegistry). The caller
 * keeps a Meter or Histogram, and recording only changes that object. `tick` sets the time.
 */
export class MetricRegistry {
  readonly #meters = new Map<string, Entry<Meter>>()
  readonly #histograms = new Map<string, Entry<Histogram>>()
  readonly #gauges = new Map<string, Entry<() => number>>()
  readonly #attributes = new Map<string, Entry<Map<string, Read>>>()
  readonly #collectors: ((into: Exposition) => void)[] = []
  readonly #decay: DecayClock
  #nowMs: number

  /** `monotonicMs` as it will be passed to `tick`. */
  constructor(monotonicMs = 0) {
    this.#nowMs = monotonicMs
    this.#decay = new DecayClock(monotonicMs)
  }

  /**
   * Returns or creates the meter with this name
   * (`kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec`) and labels.
   */
  meter(objectName: string, labels: Labels = noLabels): Meter {
    return made(this.#meters, objectName, labels, () => new Meter(this.#nowMs))
  }

  /** Returns or creates a histogram. A timer is a histogram of milliseconds. */
  histogram(objectName: string, labels: Labels = noLabels): Histogram {
    return made(this.#histograms, objectName, labels, () => new Histogram(this.#decay))
  }

  /**
   * Adds a gauge. `read` is called at each scrape; if it returns NaN, there is no line. A second
   * gauge with the same name and labels replaces the first one.
   */
  gauge(objectName: string, read: () => number, labels: Labels = noLabels): void {
    this.#gauges.set(keyOf(objectName, labels), { objectName, labels, metric: read })
  }

  /**
   * Adds an attribute of a bean without a `name` (`kafka.server:type=raft-metrics`,
   * `high-watermark`). A string, such as the state of a node, becomes a label of a metric that ends
   * with `_info`.
   */
  attribute(objectName: string, attribute: string, read: Read, labels: Labels = noLabels): void {
    made(this.#attributes, objectName, labels, () => new Map()).set(attribute, read)
  }

  /**
   * Adds an attribute with the rate per second at which a counter grows from 0, over about a
   * minute. It costs nothing between scrapes.
   */
  rate(
    objectName: string,
    attribute: string,
    readCount: () => number,
    labels: Labels = noLabels,
  ): void {
    const meter = new Meter(this.#nowMs)
    const read = (): number => {
      meter.count = readCount()
      meter.tick(this.#nowMs)
      return meter.oneMinuteRate
    }
    this.attribute(objectName, attribute, read, labels)
  }

  /** Adds a function that is called at each scrape, for metrics that Kafka does not have. */
  collect(collector: (into: Exposition) => void): void {
    this.#collectors.push(collector)
  }

  /**
   * Removes the meter, histogram, gauge or attributes with this name and labels, for example of a
   * deleted topic.
   */
  remove(objectName: string, labels: Labels = noLabels): void {
    const key = keyOf(objectName, labels)
    this.#meters.delete(key)
    this.#histograms.delete(key)
    this.#gauges.delete(key)
    this.#attributes.delete(key)
  }

  /** Updates the rates and the decay. Call it about every 5 seconds. */
  tick(monotonicMs: number): void {
    this.#nowMs = monotonicMs
    this.#decay.tick(monotonicMs)
    for (const { metric } of this.#meters.values()) metric.tick(monotonicMs)
  }

  /**
   * The names that begin with `kafka.` but do not exist in Kafka. A test checks that there are
   * none.
   */
  unknownNames(): readonly string[] {
    const all = [this.#meters, this.#histograms, this.#gauges, this.#attributes]
    const names = new Set(
      all.flatMap((metrics) => [...metrics.values()].map((entry) => entry.objectName)),
    )
    return [...names].filter(
      (name) => name.startsWith('kafka.') && kafkaMetricKind(name) === undefined,
    )
  }

  /**
   * Returns all metrics in the Prometheus text format, version 0.0.4, with the names of the JMX
   * exporter's example rules for Kafka.
   */
  expose(): string {
    return [...this.exposeInChunks()].join('')
  }

  /**
   * Returns the same text in small parts, some of them empty, so that it can be created in several
   * turns.
   */
  *exposeInChunks(): Generator<string, void> {
    const into = new Exposition()
    for (const expose of this.#exposing(into)) {
      expose()
      // A single gauge may visit all partitions.
      yield ''
    }
    for (const collector of this.#collectors) collector(into)
    yield* into.parts()
  }

  *#exposing(into: Exposition): Generator<() => void, void> {
    const names = new Map<string, PrometheusName>()
    const named = (
      objectName: string,
      of: (objectName: string) => PrometheusName,
    ): PrometheusName => {
      const name = names.get(objectName) ?? of(objectName)
      names.set(objectName, name)
      return name
    }
    for (const { objectName, labels, metric } of this.#meters.values()) {
      yield () => {
        const { name, kind } = named(objectName, meterName)
        into.add(
          name,
          kind,
          objectName,
          labels,
          isPercentMeter(objectName) ? metric.meanRate : metric.count,
        )
      }
    }
    for (const entry of this.#histograms.values()) yield () => exposeHistogram(into, entry)
    for (const { objectName, labels, metric } of this.#gauges.values()) {
      yield () => {
        const value = metric()
        const { name, kind } = gaugeName(objectName)
        if (!Number.isNaN(value)) into.add(name, kind, objectName, labels, value)
      }
    }
    for (const bean of this.#attributes.values())
      for (const [attribute, read] of bean.metric)
        yield () => exposeAttribute(into, bean, attribute, read())
  }
}

function exposeAttribute(
  into: Exposition,
  { objectName, labels }: Entry<unknown>,
  attribute: string,
  value: number | string,
): void {
  const { name, kind } = attributeName(objectName, attribute)
  const help = `${objectName} ${attribute}`
  if (objectName in STRIMZI_PREFIXES) exposeForStrimzi(into, objectName, attribute, value)
  if (typeof value === 'string')
    into.add(`${name}_info`, 'gauge', help, { ...labels, [lastWord(attribute)]: value }, 1)
  else if (!Number.isNaN(value)) into.add(name, kind, help, labels, value)
}

function exposeForStrimzi(
  into: Exposition,
  objectName: string,
  attribute: string,
  value: number | string,
): void {
  const [name, help] = [
    `${STRIMZI_PREFIXES[objectName]}_${attribute.replaceAll('-', '_')}`,
    `${objectName} ${attribute}`,
  ]
  if (typeof value === 'string') into.add(name, 'gauge', help, { [attribute]: value }, 1)
  else if (!Number.isNaN(value))
    into.add(name, attributeName(objectName, attribute).kind, help, noLabels, value)
}

function exposeHistogram(into: Exposition, { objectName, labels, metric }: Entry<Histogram>): void {
  const name = histogramName(objectName)
  into.add(`${name}_count`, 'counter', objectName, labels, metric.count)
  for (const [index, value] of metric.percentiles(quantiles).entries()) {
    into.add(name, 'gauge', objectName, { ...labels, quantile: quantileLabels[index] ?? '' }, value)
  }
}

function made<T>(
  metrics: Map<string, Entry<T>>,
  objectName: string,
  labels: Labels,
  make: () => T,
): T {
  const key = keyOf(objectName, labels)
  let entry = metrics.get(key)
  if (entry === undefined) {
    entry = { objectName, labels, metric: make() }
    metrics.set(key, entry)
  }
  return entry.metric
}

function keyOf(objectName: string, labels: Labels): string {
  const pairs = Object.entries(labels).map(([name, value]) => `,${name}=${value}`)
  return objectName + pairs.join('')
}

function lastWord(attribute: string): string {
  return attribute.split('-').at(-1) ?? attribute
}
