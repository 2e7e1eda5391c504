import { Cluster } from '@samsa/client'
import type { SaslClient } from '@samsa/client'
import { clientKeys, clusterOptions, readConfig } from '@samsa/client/toolkit'
import type { ClientOverrides } from '@samsa/client/toolkit'
import { rediscovery, resolveBrokers } from './brokers.ts'
import type { ConnectionSettings } from './connection-settings.ts'
import type { Logger } from './logger.ts'
import { backoffOf, outageRetry, retriesOf, retryDurationMs } from './retry.ts'
import type { RetryOptions } from './retry.ts'
import { nativeSasl } from './sasl.ts'
import { factoryConnect } from './wire/factory-sockets.ts'
import type { WireListener } from './wire/wire-tap.ts'
import { listeningWorld } from './world.ts'

/** What differs between the clients of a `Kafka`. */
export interface ClusterNeeds {
  readonly listener: WireListener
  readonly retry: RetryOptions
  readonly metadataMaxAgeMs?: number
  readonly overrides?: ClientOverrides
}

const LONGEST_RECONNECT_MS = 1000
const REAUTHENTICATION_THRESHOLD_MS = 10_000

/** Creates the connections and the metadata of one client. It does not connect. */
export async function createCluster(
  settings: ConnectionSettings,
  logger: Logger,
  { listener, retry, overrides, ...others }: ClusterNeeds,
): Promise<Cluster> {
  const { brokers, socketFactory, ssl, requestTimeoutMs, connectTimeoutMs } = settings
  const connectionLogger = logger.namespace('Connection')
  const bootstrapServers = await resolveBrokers(brokers)
  const { values } = readConfig(clientKeys, {
    bootstrapServers,
    clientId: settings.clientId,
    // A factory sets up TLS itself.
    ssl: socketFactory === undefined && ssl,
    sasl: settings.sasl && nativeSasl(settings.sasl, logger),
  })
  const world = listeningWorld(listener, socketFactory && factoryConnect(socketFactory, ssl))
  const { tlsProbe, sasl, ...options } = clusterOptions(world, values, {
    warn: (message) => connectionLogger.error(message, { clientId: settings.clientId }),
  })
  const backoff = backoffOf(outageRetry(retry))
  return new Cluster({
    ...options,
    ...others,
    ...(tlsProbe && socketFactory === undefined && { tlsProbe }),
    ...(sasl && { sasl: timedSasl(sasl, settings) }),
    ...(typeof brokers === 'function' && {
      resolveBootstrap: rediscovery(brokers, bootstrapServers),
      // Clients that only have the first addresses must not learn of the later ones.
      trust: `${options.trust} discovered`,
    }),
    requestTimeoutMs,
    connectTimeoutMs,
    connectTimeoutMaxMs: settings.connectTimeoutMaxMs,
    apiTimeoutMs: retryDurationMs(retry, connectTimeoutMs + requestTimeoutMs),
    retries: retriesOf(outageRetry(retry)),
    retryBackoff: backoff,
    // This limits the connections of concurrent calls. It has passed when one call retries.
    reconnectBackoff: {
      ...backoff,
      firstMs: Math.min(backoff.firstMs / 2, LONGEST_RECONNECT_MS),
      largestMs: Math.min(backoff.largestMs / 2, LONGEST_RECONNECT_MS),
    },
    overrides: { ...overrides, countsRetries: true },
  })
}

function timedSasl(sasl: SaslClient, settings: ConnectionSettings): SaslClient {
  const { reauthenticationThresholdMs: thresholdMs } = settings
  return {
    mechanism: sasl.mechanism,
    authenticate: async (exchange) => await sasl.authenticate(exchange),
    requestTimeoutMs: settings.authenticationTimeoutMs,
    renewAfterMs(lifetimeMs) {
      if (thresholdMs !== undefined) return lifetimeMs - thresholdMs
      // In a shorter session the default would authenticate before every request.
      const afterMs = lifetimeMs - REAUTHENTICATION_THRESHOLD_MS
      return afterMs > 0 ? afterMs : undefined
    },
  }
}
