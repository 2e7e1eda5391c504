// The scenarios `silent-host` and `name-servers` have whole clusters. These tests need one broker.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { ClientCluster } from '../scenarios/client-cluster.ts'
import type { Kafka } from '../src/index.ts'

/** A broker, and the machine `silent` without power. */
async function startCluster(): Promise<ClientCluster> {
  const cluster = new ClientCluster(1)
  cluster.simulation.node('silent', () => {}).losePower()
  await cluster.ready()
  return cluster
}

/** The time of a command, including that of closing its client. */
async function listMs({ clock }: World, kafka: Kafka): Promise<number> {
  const startedMs = clock.monotonicMs()
  await kafka.admin({ retries: 0 }).listTopics()
  await kafka.close()
  return clock.monotonicMs() - startedMs
}

test('a silent bootstrap server delays one client of a process, by a quarter of a second', async () => {
  const cluster = await startCluster()
  await cluster.client(async (kafka, world) => {
    const delaysMs: number[] = []
    for (let client = 0; client < 12; client++) {
      const tookMs = await listMs(world, kafka({ bootstrapServers: 'silent:9092,broker:9092' }))
      if (tookMs > 100) delaysMs.push(Math.floor(tookMs / 50) * 50)
    }
    assert.deepEqual(delaysMs, [250])
  })
})

test('a new client uses the brokers that another has found, if its bootstrap server is silent', async () => {
  const cluster = await startCluster()
  const { names } = cluster.simulation.network.nameServer
  names.set('proxy', cluster.broker.address)
  await cluster.client(async (kafka, world) => {
    await listMs(world, kafka({ bootstrapServers: 'proxy:9092' }))
    names.set('proxy', cluster.simulation.nodes[1]?.address ?? '')
    await sleep(world.clock, 2000)
    const tookMs = await listMs(world, kafka({ bootstrapServers: 'proxy:9092' }))
    assert.ok(tookMs > 1900 && tookMs < 2200, `${tookMs} ms`)
  })
})

test('the first lookup of a name does not count for the timeouts of connections and requests', async () => {
  const cluster = await startCluster()
  cluster.simulation.network.nameServer.delayMs = 5000
  await cluster.client(async (kafka, world) => {
    const impatient = { requestTimeoutMs: 1000, socketConnectionSetupTimeoutMs: 1000 }
    assert.ok((await listMs(world, kafka(impatient))) > 5000)
    await sleep(world.clock, 60_000)
    assert.ok((await listMs(world, kafka(impatient))) < 200)
  })
})
