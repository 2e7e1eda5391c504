import { channel } from 'node:diagnostics_channel'
import type { Span } from '@opentelemetry/api'
import type { OutgoingHeader } from './producer/records/outgoing-record.ts'

/**
 * The message that the diagnostics channel `samsa:client:send` publishes when a record has been
 * acknowledged or has failed.
 */
export interface ClientSendMessage {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly error?: Error
}

type Api = typeof import('@opentelemetry/api')

const sends = channel('samsa:client:send')
/**
 * The OpenTelemetry API stores a registered SDK under this symbol. Without an SDK the API does not
 * have to be loaded.
 */
const REGISTRY = Symbol.for('opentelemetry.js.api.1')
let api: Api | undefined
let isLoading = false

/**
 * The OpenTelemetry API if a trace provider is registered. The first call then starts loading the
 * API; records sent after that have spans.
 */
export function tracingApi(): Api | undefined {
  const registry: unknown = Reflect.get(globalThis, REGISTRY)
  if (typeof registry !== 'object' || registry === null || !('trace' in registry)) return undefined
  if (api !== undefined || isLoading) return api
  isLoading = true
  void loadTracing()
  return undefined
}

/** The trace of one record that is being sent. */
export interface SendTrace {
  /** The record's headers with the trace context added. */
  readonly headers: readonly OutgoingHeader[]
  ended(partition: number, offset: number, error: Error | undefined): void
}

export function isTracingPending(): boolean {
  return api === undefined && Reflect.get(globalThis, REGISTRY) !== undefined
}

/** Loads the OpenTelemetry API if an SDK is registered, so that the first record is traced too. */
export async function loadTracing(): Promise<void> {
  if (!isTracingPending()) return
  try {
    api = await import('@opentelemetry/api')
  } catch {
    // The package is optional. Bundlers know that by the `try`, and not by `.catch()`.
  }
}

/** Whether there is a trace provider or a subscriber of `samsa:client:send`. */
export function watchesSends(): boolean {
  return sends.hasSubscribers || tracingApi() !== undefined
}

/**
 * Starts the span of a record (OpenTelemetry's messaging conventions: `send orders`, kind producer)
 * and adds its `traceparent` to the headers. Returns undefined if there is neither a trace provider
 * nor a subscriber; that costs two comparisons.
 */
export function traceSend(
  topic: string,
  headers: readonly OutgoingHeader[],
  clientId: string,
  hasSpan: boolean,
): SendTrace | undefined {
  const otel = hasSpan ? tracingApi() : undefined
  if (otel === undefined && !sends.hasSubscribers) return undefined
  let span: Span | undefined
  let traced = headers
  if (otel !== undefined) {
    span = otel.trace.getTracer('@samsa/client').startSpan(`send ${topic}`, {
      kind: otel.SpanKind.PRODUCER,
      attributes: {
        'messaging.system': 'kafka',
        'messaging.operation.type': 'send',
        'messaging.operation.name': 'send',
        'messaging.destination.name': topic,
        'messaging.client.id': clientId,
      },
    })
    const carrier: Record<string, string> = Object.create(null)
    otel.propagation.inject(otel.trace.setSpan(otel.context.active(), span), carrier)
    const added = Object.entries(carrier).filter(
      ([key]) => !headers.some((header) => header.key === key),
    )
    if (added.length > 0) traced = [...headers, ...added.map(([key, value]) => ({ key, value }))]
  }
  return {
    headers: traced,
    ended(partition, offset, error) {
      if (span !== undefined && otel !== undefined) {
        span.setAttribute('messaging.destination.partition.id', String(partition))
        if (offset >= 0) span.setAttribute('messaging.kafka.offset', offset)
        if (error !== undefined) {
          span.recordException(error)
          span.setStatus({ code: otel.SpanStatusCode.ERROR, message: error.message })
        }
        span.end()
      }
      if (sends.hasSubscribers) {
        const message: ClientSendMessage = {
          topic,
          partition,
          offset,
          ...(error === undefined ? {} : { error }),
        }
        sends.publish(message)
      }
    },
  }
}
