import { ConfigResourceType, parseMatchPatterns } from '@samsa/config'
import type { DynamicBrokerConfig } from '@samsa/config'
import { randomUuid } from '@samsa/metadata'
import type { MetadataImage } from '@samsa/metadata'
import type { MetricRegistry } from '@samsa/metrics'
import type { World } from '@samsa/ports'
import { CompressionError, compressionTypeOf, crc32c, decompress, ZERO_UUID } from '@samsa/protocol'
import type { PushTelemetryRequest } from '@samsa/protocol'
import { asBuffer, setNewest, unlessThrown } from '@samsa/stdx'
import type { Session } from '@samsa/wire'
import { code } from '../base/error-codes.ts'
import { PushedMetrics } from './pushed-metrics.ts'
import { TelemetryClient } from './telemetry-client.ts'

const DEFAULT_PUSH_INTERVAL_MS = 300_000
const MAX_CLIENTS = 16_384
const LEAST_EXPIRY_MS = 60_000
const ALL_METRICS = '*'
const COMPRESSIONS = 4
const RESERVED: ReadonlySet<string> = new Set([ZERO_UUID, 'AAAAAAAAAAAAAAAAAAAAAQ'])

interface Subscription {
  readonly metrics: readonly string[]
  readonly intervalMs: number
  readonly match: ReadonlyMap<string, RegExp>
}

/**
 * The subscriptions for client metrics (KIP-714, Kafka's ClientMetricsManager), from the
 * client-metrics resources. With `telemetry.export.enable`, `/metrics` shows what clients push.
 * Without it the APIs are not advertised, as on a Kafka broker without an exporter, and pushes are
 * checked and dropped.
 */
export class ClientTelemetry {
  readonly #world: Pick<World, 'clock' | 'random'>
  readonly #config: DynamicBrokerConfig
  readonly #image: () => MetadataImage
  /** Ordered by last use. */
  readonly #clients = new Map<string, TelemetryClient>()
  readonly #pushed: PushedMetrics | undefined
  #subscriptions: readonly Subscription[] = []
  #configs: MetadataImage['configs'] | undefined
  #signature = ''
  #version = 0

  constructor(
    world: Pick<World, 'clock' | 'random'>,
    config: DynamicBrokerConfig,
    registry: MetricRegistry,
    image: () => MetadataImage,
  ) {
    this.#world = world
    this.#config = config
    this.#image = image
    if (!config.static.get('telemetry.export.enable')) return
    const pushed = (this.#pushed = new PushedMetrics(world.clock))
    registry.collect((into) => pushed.expose(into))
  }

  get isExported(): boolean {
    return this.#pushed !== undefined
  }

  get maxBytes(): number {
    return this.#config.current.get('telemetry.max.bytes')
  }

  /**
   * Returns the client's subscription, or an error code if the client requests it too early. A
   * client without an id gets one.
   */
  subscription(
    clientInstanceId: string,
    clientId: string,
    session: Session,
  ): TelemetryClient | number {
    const id = clientInstanceId === ZERO_UUID ? randomUuid(this.#world.random) : clientInstanceId
    const client = this.#client(id, clientId, session)
    return client.asks(this.#world.clock.monotonicMs()) ? client : code.THROTTLING_QUOTA_EXCEEDED
  }

  /** Checks and stores pushed metrics, in steps. Returns an error code, or 0. */
  *push(
    request: PushTelemetryRequest,
    clientId: string,
    session: Session,
  ): Generator<void, number> {
    if (RESERVED.has(request.clientInstanceId)) return code.INVALID_REQUEST
    const client = this.#client(request.clientInstanceId, clientId, session)
    client.lastError = this.#rejection(request, client)
    client.terminating = request.terminating
    if (client.lastError !== 0 || this.#pushed === undefined || request.metrics.length === 0)
      return client.lastError
    const labels = {
      client_id: clientId,
      client_instance_id: client.id,
      client_software_name: session.clientSoftwareName,
      client_software_version: session.clientSoftwareVersion,
      principal: `${session.principal.type}:${session.principal.name}`,
    }
    // The last values of a closed client stay until they have been scraped.
    const expiresMs = request.terminating
      ? this.#world.clock.monotonicMs() + LEAST_EXPIRY_MS
      : client.expiresMs
    try {
      const payload = decompress(
        compressionTypeOf(request.compressionType) ?? 'none',
        request.metrics,
        { maxBytes: this.maxBytes },
      )
      yield* this.#pushed.store({ labels, expiresMs }, asBuffer(payload))
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof CompressionError)) throw error
      client.lastError = code.INVALID_RECORD
    }
    return client.lastError
  }

  #rejection(request: PushTelemetryRequest, client: TelemetryClient): number {
    if (client.terminating) return code.INVALID_REQUEST
    if (!client.pushes(this.#world.clock.monotonicMs()) && !request.terminating)
      return code.THROTTLING_QUOTA_EXCEEDED
    if (request.subscriptionId !== client.subscriptionId) return code.UNKNOWN_SUBSCRIPTION_ID
    if (request.compressionType < 0 || request.compressionType > COMPRESSIONS)
      return code.UNSUPPORTED_COMPRESSION_TYPE
    return request.metrics.byteLength > this.maxBytes ? code.TELEMETRY_TOO_LARGE : 0
  }

  #client(id: string, clientId: string, session: Session): TelemetryClient {
    this.#readSubscriptions()
    const nowMs = this.#world.clock.monotonicMs()
    const known = this.#clients.get(id)
    const isCurrent =
      known !== undefined && known.version === this.#version && nowMs < known.expiresMs
    const client = isCurrent ? known : this.#subscribed(id, clientId, session)
    client.expiresMs = nowMs + Math.max(LEAST_EXPIRY_MS, 3 * client.pushIntervalMs)
    setNewest(this.#clients, id, client, MAX_CLIENTS)
    return client
  }

  #subscribed(id: string, clientId: string, session: Session): TelemetryClient {
    const attributes = buildAttributes(id, clientId, session)
    const metrics = new Set<string>()
    let pushIntervalMs = DEFAULT_PUSH_INTERVAL_MS
    for (const subscription of this.#subscriptions) {
      if (
        ![...subscription.match].every(([name, pattern]) =>
          pattern.test(attributes.get(name) ?? ''),
        )
      )
        continue
      for (const metric of subscription.metrics) metrics.add(metric)
      pushIntervalMs = Math.min(pushIntervalMs, subscription.intervalMs)
    }
    const requested = metrics.has(ALL_METRICS) ? [ALL_METRICS] : [...metrics]
    const sum = crc32c(new TextEncoder().encode(`[${requested.join(', ')}]${pushIntervalMs}`))
    return new TelemetryClient(id, sum ^ computeHash(id), this.#version, requested, pushIntervalMs)
  }

  /** Reads the client-metrics resources if they have changed. */
  #readSubscriptions(): void {
    const { configs } = this.#image()
    if (configs === this.#configs) return
    this.#configs = configs
    const resources = Array.from(configs, ([, subscription]) => subscription).filter(
      ({ resource }) => resource.type === ConfigResourceType.CLIENT_METRICS,
    )
    const signature = JSON.stringify(
      resources.map(({ resource, values }) => [resource.name, ...values]),
    )
    if (signature === this.#signature) return
    this.#signature = signature
    this.#version++
    this.#subscriptions = resources.flatMap(({ values }) => {
      // A controller of Apache Kafka may have accepted a pattern that only Java can read. Such a
      // subscription matches no client.
      const match = unlessThrown(() => parseMatchPatterns(values.get('match') ?? ''))
      if (match === undefined) return []
      return {
        metrics: listOf(values.get('metrics')),
        intervalMs: Number(values.get('interval.ms') ?? DEFAULT_PUSH_INTERVAL_MS),
        match,
      }
    })
  }
}

function listOf(text: string | undefined): readonly string[] {
  return (text ?? '')
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
}

function buildAttributes(
  id: string,
  clientId: string,
  session: Session,
): ReadonlyMap<string, string> {
  return new Map([
    ['client_instance_id', id],
    ['client_id', clientId],
    ['client_software_name', session.clientSoftwareName],
    ['client_software_version', session.clientSoftwareVersion],
    ['client_source_address', session.clientHost],
    ['client_source_port', /:(\d+)-\d+$/.exec(session.connectionId)?.[1] ?? ''],
  ])
}

/** Java's `Uuid.hashCode`, so that a subscription has the same id as in Kafka. */
function computeHash(uuid: string): number {
  const bytes = Buffer.from(uuid, 'base64url')
  let hash = 0
  for (let at = 0; at < 16; at += 4) hash ^= bytes.readInt32BE(at)
  return hash
}
