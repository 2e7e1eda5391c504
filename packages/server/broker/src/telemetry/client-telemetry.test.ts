import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BrokerConfig, ConfigResourceType, DynamicBrokerConfig } from '@samsa/config'
import type { MetadataImage } from '@samsa/metadata'
import { MetricRegistry } from '@samsa/metrics'
import { createNodeWorld } from '@samsa/node-runtime'
import { ZERO_UUID } from '@samsa/protocol'
import { SINGLE_NODE } from '@samsa/sim'
import type { Session } from '@samsa/wire'
import { ClientTelemetry } from './client-telemetry.ts'

test('a stored pattern that only Java can read does not disturb the other subscriptions', () => {
  const patterns = { unreadable: 'client_id=\\X+', readable: 'client_id=(?i)APP' }
  const configs = new Map(
    Object.entries(patterns).map(([name, match]) => [
      name,
      {
        resource: { type: ConfigResourceType.CLIENT_METRICS, name },
        values: new Map(Object.entries({ metrics: name, match })),
      },
    ]),
  )
  const config = new DynamicBrokerConfig(new BrokerConfig(new Map(Object.entries(SINGLE_NODE))))
  const telemetry = new ClientTelemetry(
    createNodeWorld(),
    config,
    new MetricRegistry(),
    () => ({ configs }) as unknown as MetadataImage,
  )
  const client = telemetry.subscription(ZERO_UUID, 'app', { connectionId: '' } as Session)
  assert.deepEqual(typeof client === 'number' ? client : client.metrics, ['readable'])
})
