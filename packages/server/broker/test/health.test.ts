import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DESCRIBE_QUORUM_WITH_REPORT } from '@samsa/protocol'
import { VERSION } from '@samsa/stdx'
import { simNodes } from './sim-nodes.ts'
import type { SimNodes } from './sim-nodes.ts'
import { TieredCluster } from './tiered/tiered-cluster.ts'

/** The status and the causes, such as `503 quorum`. */
function readiness(nodes: SimNodes, nodeId: number, query = ''): Promise<string> {
  return nodes.client(async (_connect, { network }) => {
    let text = ''
    const { promise, resolve } = Promise.withResolvers<unknown>()
    const connection = network.connect(
      { host: `node${nodeId}`, port: 8080 },
      { data: (chunk) => void (text += Buffer.from(chunk).toString()), closed: resolve },
    )
    connection.write([
      Buffer.from(`GET /health/ready${query} HTTP/1.1\r\nConnection: close\r\n\r\n`),
    ])
    await promise
    const { causes = [] } = JSON.parse(text.slice(text.indexOf('{')))
    return [text.split(' ')[1], ...causes].join(' ')
  })
}

test('a node is ready only while it has contact with the quorum', async () => {
  const roles = { 1: 'controller', 2: 'controller', 3: 'controller', 4: 'broker' } as const
  const nodes = simNodes(1, roles, { httpPort: 8080 })
  const { simulation } = nodes
  await nodes.ready()
  await simulation.run(1000)
  for (const id of nodes.ids) assert.equal(await readiness(nodes, id), '200')

  simulation.network.partition(['node4'], ['node1', 'node2', 'node3'])
  await simulation.run(6000)
  assert.equal(await readiness(nodes, 4), '503 quorum')
  assert.equal(await readiness(nodes, 4, '?withoutQuorum=true'), '200 quorum')
  simulation.network.heal()
  await simulation.run(5000)
  assert.equal(await readiness(nodes, 4), '200')

  // Whichever has been the leader, none has a majority now.
  simulation.network.partition(['node1'], ['node2', 'node3'])
  simulation.network.partition(['node2'], ['node3'])
  await simulation.run(10_000)
  for (const id of nodes.ids) assert.equal(await readiness(nodes, id), '503 quorum')
})

test('the active controller reports its version, and those of the other voters', async () => {
  const nodes = simNodes(1, { 1: 'controller', 2: 'controller', 3: 'controller', 4: 'broker' })
  await nodes.ready()
  await nodes.simulation.run(1000)
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const { reports } = await nodes.client((connect) =>
    connect(4).request(DESCRIBE_QUORUM_WITH_REPORT, 2, { topics, wantsReport: true }),
  )
  const { nodeId: leaderId, version, voters } = reports[0] ?? assert.fail()
  const others = [1, 2, 3].filter((id) => id !== leaderId)
  assert.equal(version, VERSION)
  assert.deepEqual(
    voters.map((voter) => `${voter.nodeId} ${voter.name} ${voter.version}`).sort(),
    others.map((id) => `${id} samsa ${VERSION}`),
  )
})

test('a broker reports a failing object store, also while it has nothing to copy', async () => {
  const cluster = await TieredCluster.with([1])
  const problems = (): string[] =>
    cluster
      .context(2)
      .health.report()
      .conditions.map(({ problem }) => problem)
  cluster.bucket.state = 'down'
  await cluster.run(11_000)
  assert.deepEqual(problems(), [
    'The object store sim: fails for broker 2: Cannot reach sim:/probe',
  ])
  cluster.bucket.state = 'up'
  await cluster.run(11_000)
  assert.deepEqual(problems(), [])
})
