import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka } from '@samsa/client'
import { startRegistry } from '@samsa/registry'
import { simLogging } from '@samsa/sim'
import { simNodes } from '../../../packages/server/broker/test/sim-nodes.ts'

const BOOTSTRAP = 'node1:9092'

test('a registry that starts waits as long as its topic has no leader', async () => {
  const nodes = simNodes(1, { 1: 'broker,controller', 2: 'broker' })
  const { simulation } = nodes
  await nodes.ready()
  await nodes.client(async (_connect, world) => {
    await using kafka = new Kafka({ world, bootstrapServers: BOOTSTRAP })
    const [assignments, configs] = [new Map([[0, [2]]]), { 'cleanup.policy': 'compact' }]
    ;(await kafka.admin().createTopics([{ name: '_schemas', assignments, configs }])).all()
  })
  nodes.machine(2).kill()
  await simulation.run(11_000)

  let hasStarted = false
  const machine = simulation.node('registry', async (world) => {
    await startRegistry({
      cluster: { world, bootstrapServers: BOOTSTRAP },
      network: world.network,
      address: { scheme: 'http', host: 'registry', port: 8081 },
      logger: simLogging().logger('registry'),
    })
    hasStarted = true
  })
  machine.start()
  // This is longer than the timeout of the client's calls.
  assert.equal(await simulation.until(() => hasStarted, 70_000), false)
  nodes.machine(2).start()
  assert.ok(await simulation.until(() => hasStarted, 20_000))
})
