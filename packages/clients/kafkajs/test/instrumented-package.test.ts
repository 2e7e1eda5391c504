// Instrumentations wrap the files that `require` loads from a folder node_modules/kafkajs. This
// test does it like those of OpenTelemetry and Datadog.
import assert from 'node:assert/strict'
import Module from 'node:module'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'

test(
  'instrumentations can wrap the class and the clients, and read the cluster id',
  { timeout: 60_000 },
  async () => {
    // oxlint-disable-next-line typescript/unbound-method -- called with its own `this` below
    const original = Module.prototype.require
    const seen: string[] = []
    const clusters: {
      readonly brokerPool: { readonly metadata: { readonly clusterId?: string } }
    }[] = []
    Module.prototype.require = Object.assign(function (this: unknown, id: string): unknown {
      const loaded: unknown = Reflect.apply(original, this, [id])
      const [, file] = id.split('node_modules/kafkajs/')
      if (file === undefined) return loaded
      seen.push(file)
      if (!file.endsWith('/index.js')) return loaded
      assert.ok(typeof loaded === 'function')
      return (given: { cluster: (typeof clusters)[number] }): unknown => {
        clusters.push(given.cluster)
        return Object.assign(loaded(given), { isWrapped: true })
      }
    }, original)
    try {
      const { Kafka } = await import('../src/index.ts')
      await using broker = await startKafka()
      const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: 0 })
      const producer = kafka.producer()
      assert.equal(Reflect.get(producer, 'isWrapped'), true)
      assert.equal(Reflect.get(kafka.consumer({ groupId: 'g' }), 'isWrapped'), true)
      await producer.connect()
      assert.equal(clusters[0]?.brokerPool.metadata.clusterId, broker.clusterId)
      await producer.disconnect()
      assert.deepEqual(seen, [
        'src/producer/index.js',
        'src/producer/messageProducer.js',
        'src/consumer/index.js',
        'face.js',
        'index.js',
      ])
    } finally {
      Module.prototype.require = original
    }
  },
)
