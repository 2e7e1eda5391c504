import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readClusterState } from '@samsa/operations'
import { present } from '@samsa/stdx'
import { openNamespace, POOL } from '../../test/namespace.ts'
import { ownedBy } from '../kubernetes/objects.ts'
import { deploy } from './deploy.ts'
import { reconcileKafka } from './reconcile.ts'
import { takeStep } from './steps.ts'

const POD = 'main-node-1'

test('a running cluster', async (t) => {
  await using namespace = await openNamespace()
  const { server, names, kafka } = namespace
  const { world } = namespace.context
  // A single controller has nobody to wait for before a restart.
  const after = (delayMs: number, fire: () => void) =>
    world.clock.after(delayMs === 1500 ? 0 : delayMs, fire)
  const context = { ...namespace.context, world: { ...world, clock: { ...world.clock, after } } }
  const broker = await namespace.startBroker()
  const admin = broker.client().admin()
  await deploy(context, kafka(), names)
  const nodeSet = server.set('StatefulSet', 'main-node', { status: { updateRevision: 'new' } })
  const setPod = (revision: string, isReady: boolean, state: object = { running: {} }): void => {
    const labels = { ...nodeSet.metadata.labels, 'controller-revision-hash': revision }
    const lastTransitionTime = new Date().toISOString()
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime }]
    const status = { conditions, containerStatuses: [{ name: 'samsa', state }] }
    server.set('Pod', POD, { metadata: { labels, ...ownedBy(nodeSet) }, status })
  }
  /** The reason of the outcome, how many pods a drain may take, and whether the pod is left. */
  const reconcile = async () => [
    (await reconcileKafka(context, kafka()))?.reason,
    server.get('PodDisruptionBudget', 'main-kafka').spec.maxUnavailable,
    server.get('Pod', POD) === undefined ? 'evicted' : 'kept',
  ]
  const stepContext = async () => {
    const { nodes } = await deploy(context, kafka(), names)
    return { ...context, kafka: kafka(), names, admin, nodes, state: await readClusterState(admin) }
  }

  await t.test('spares a pod only while all nodes have joined', async () => {
    setPod('new', true)
    assert.deepEqual(await reconcile(), ['Ready', 1, 'kept'])
    setPod('new', false)
    server.set('StatefulSet', 'main-node', { metadata: { generation: 2 } })
    assert.deepEqual(await reconcile(), ['Deploying', 0, 'kept'])
    server.set('StatefulSet', 'main-node', { status: { observedGeneration: 2 } })
    setPod('new', true)
    server.set('Kafka', 'main', { spec: { nodePools: [{ ...POOL, replicas: 2 }] } })
    server.set('Pod', 'main-node-2', {
      ...server.get('Pod', POD),
      metadata: { labels: server.get('Pod', POD).metadata.labels },
    })
    assert.deepEqual(await reconcile(), ['Degraded', 0, 'kept'])
  })

  await t.test(
    'stops a node before it unregisters it, and keeps its volume unless told',
    async () => {
      const claim = 'data-main-node-2'
      server.set('PersistentVolumeClaim', claim, {})
      server.set('Kafka', 'main', { spec: { nodePools: [POOL] } })
      assert.deepEqual(await reconcile(), ['ScalingDown', 1, 'kept'])
      const removed = () =>
        server.get('StatefulSet', 'main-node').metadata.annotations['samsa.io/removed-node']
      assert.deepEqual([server.get('StatefulSet', 'main-node').spec.replicas, removed()], [1, '2'])
      await reconcile()
      assert.equal(removed(), '2', 'its pod still exists')
      server.remove('Pod', 'main-node-2')
      await reconcile()
      assert.deepEqual(
        [removed(), server.get('PersistentVolumeClaim', claim)?.kind],
        [undefined, 'PersistentVolumeClaim'],
      )

      const storage = { ...POOL.storage, deleteClaim: true }
      server.set('Kafka', 'main', { spec: { nodePools: [{ ...POOL, storage }] } })
      const step = await stepContext()
      const { pool } = present(step.nodes[0], 'there is a node')
      await takeStep(step, { action: 'unregister', pool, id: 2 })
      assert.deepEqual(
        server.writes.filter((write) => write.startsWith('DELETE')),
        [`DELETE PersistentVolumeClaim/${claim}`],
      )
    },
  )

  await t.test('looks at the cluster once more before a restart', async () => {
    setPod('old', true)
    const step = await stepContext()
    using _fault = broker.faults.fail('DescribeLogDirs', {
      error: 'UNKNOWN_SERVER_ERROR',
      next: Infinity,
    })
    const node = present(step.nodes[0], 'there is a node')
    assert.match(
      (await takeStep(step, { action: 'restart', node })).message,
      /Broker 1 does not respond/,
    )
    assert.ok(server.get('Pod', POD))
  })

  await t.test(
    'evicts an outdated pod that is ready or stuck, but not one that starts',
    async () => {
      setPod('old', false)
      assert.deepEqual(await reconcile(), ['Unavailable', 0, 'kept'])
      setPod('old', false, { waiting: { reason: 'CrashLoopBackOff' } })
      assert.deepEqual(await reconcile(), ['RollingUpdate', 0, 'evicted'])
      setPod('old', true)
      assert.deepEqual(await reconcile(), ['RollingUpdate', 1, 'evicted'])
    },
  )

  await t.test('is left alone while it is deleted', async () => {
    server.set('Kafka', 'main', { metadata: { deletionTimestamp: '2020-01-02' } })
    server.writes.length = 0
    assert.deepEqual([await reconcileKafka(context, kafka()), server.writes], [undefined, []])
  })
})
