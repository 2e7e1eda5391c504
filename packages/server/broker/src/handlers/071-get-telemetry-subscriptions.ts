import { apis } from '@samsa/protocol'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import { brokerHandler } from './broker-context.ts'

const ZSTD = 4
const LZ4 = 3
const GZIP = 1
const SNAPPY = 2

/** 0 KIP-714 */
export const getTelemetrySubscriptions = brokerHandler(apis.GetTelemetrySubscriptions, {
  needs: [],
  handle({ telemetry }, { clientInstanceId }, call) {
    const client = telemetry.subscription(clientInstanceId, call.clientId, call.session)
    if (typeof client === 'number') return { errorCode: client }
    return {
      clientInstanceId: client.id,
      subscriptionId: client.subscriptionId,
      acceptedCompressionTypes: [ZSTD, LZ4, GZIP, SNAPPY],
      pushIntervalMs: client.pushIntervalMs,
      telemetryMaxBytes: telemetry.maxBytes,
      deltaTemporality: true,
      requestedMetrics: client.metrics,
    }
  },
})

export const pushTelemetry = brokerHandler(apis.PushTelemetry, {
  needs: [],
  handle(context, request, call) {
    const steps = function* (): Generator<void, { errorCode: number }> {
      return { errorCode: yield* context.telemetry.push(request, call.clientId, call.session) }
    }
    return respondInTurns(context, call, steps())
  },
})
