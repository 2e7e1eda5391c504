import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import { FetchRequest, FetchResponse } from '@samsa/protocol'
import { encodeBatch, createTopic, produce, simCluster, decodeValues } from '../sim-cluster.ts'

const KAFKA_STORAGE_ERROR = 56

test('a node whose only directory is full rejects writes, stops without its controller, and keeps all acknowledged records', async () => {
  const cluster = simCluster(31, { 'log.dirs': '/data/a' })
  await cluster.ready()
  let acknowledged = 0
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    await createTopic(rpc, 'full', 1)
    for (; acknowledged < 20; acknowledged++) {
      assert.equal(
        (await produce(rpc, 'full', 0, encodeBatch([`v${acknowledged}`], world.clock.nowMs())))
          .errorCode,
        0,
      )
    }
    cluster.broker.volume.fault = (action, path) =>
      action === 'write' && path.endsWith('.log') ? 'ENOSPC' : undefined
    assert.equal(
      (await produce(rpc, 'full', 0, encodeBatch(['lost'], world.clock.nowMs()))).errorCode,
      KAFKA_STORAGE_ERROR,
    )
    rpc.close()
  })
  let isStopped = false
  void cluster
    .node()
    .stop()
    .then(() => (isStopped = true))
  assert.ok(
    await cluster.simulation.until(() => isStopped, 1000),
    'the node waits for its stopped controller',
  )
  cluster.broker.kill()
  cluster.broker.volume.fault = undefined
  cluster.broker.start()
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    const { errorCode, baseOffset } = await produce(
      rpc,
      'full',
      0,
      encodeBatch(['next'], world.clock.nowMs()),
    )
    assert.deepEqual({ errorCode, baseOffset }, { errorCode: 0, baseOffset: acknowledged })
    rpc.close()
  })
})

test('a node whose only directory fails during the start reports it', async () => {
  const cluster = simCluster(32, { 'log.dirs': '/data/a' })
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    await createTopic(rpc, 'full', 1)
    await produce(rpc, 'full', 0, encodeBatch(['v'], world.clock.nowMs()))
    rpc.close()
  })
  cluster.broker.kill()
  cluster.broker.volume.fault = (_action, path) => (path.includes('/full-0') ? 'EIO' : undefined)
  cluster.broker.start()
  await assert.rejects(cluster.ready(), /all log dirs have failed/)
})

test('if one of two directories fails, its replicas return KAFKA_STORAGE_ERROR, and the others work', async () => {
  const cluster = simCluster(33)
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    await createTopic(rpc, 'halves', 2)
    const send = async (index: number): Promise<number> =>
      (await produce(rpc, 'halves', index, encodeBatch(['v'], world.clock.nowMs()))).errorCode
    assert.deepEqual([await send(0), await send(1)], [0, 0])
    cluster.broker.volume.fault = (action, path) =>
      action === 'write' && path.startsWith('/data/b/halves-') ? 'EIO' : undefined
    const first = [await send(0), await send(1)]
    assert.deepEqual(first.toSorted(), [0, KAFKA_STORAGE_ERROR])
    // The controller needs time to notice it.
    await sleep(world.clock, 5000)
    assert.deepEqual([await send(0), await send(1)], first)
    rpc.close()
  })
})

test('a node starts without a directory that cannot be opened', async () => {
  const cluster = simCluster(34)
  await cluster.ready()
  cluster.broker.kill()
  cluster.broker.volume.fault = (_action, path) => (path.startsWith('/data/b') ? 'EIO' : undefined)
  cluster.broker.start()
  await cluster.ready()
})

test('a node without free descriptors or memory rejects some requests, and keeps its disk and all acknowledged records', async () => {
  for (const fault of ['EMFILE', 'ENOMEM']) {
    const cluster = simCluster(34, { 'log.dirs': '/data/a' })
    await cluster.ready()
    const written: string[] = []
    let rejected = 0
    const value = 'x'.repeat(100_000)
    await cluster.client(async (world, connect) => {
      const rpc = connect()
      await createTopic(rpc, 'busy', 1, { 'segment.bytes': '1048576', 'flush.messages': '7' })
      let operations = 0
      let writes = 0
      cluster.broker.volume.fault = (action, path) => {
        if (!path.includes('/busy-0')) return undefined
        // Some writes of records fail, and sometimes another operation.
        const isWrite = action === 'write' && path.endsWith('.log')
        return (isWrite && ++writes % 9 === 0) || ++operations % 37 === 0 ? fault : undefined
      }
      for (let index = 0; index < 150; index++) {
        const { errorCode } = await produce(
          rpc,
          'busy',
          0,
          encodeBatch([`${index} ${value}`], world.clock.nowMs()),
        )
        assert.ok(errorCode === 0 || errorCode === KAFKA_STORAGE_ERROR, `error ${errorCode}`)
        if (errorCode === 0) written.push(`${index}`)
        else rejected++
      }
      cluster.broker.volume.fault = undefined
      assert.equal(
        (await produce(rpc, 'busy', 0, encodeBatch(['last'], world.clock.nowMs()))).errorCode,
        0,
      )
      rpc.close()
    })
    assert.ok(
      rejected > 0 && written.length > 50,
      `${rejected} rejected, ${written.length} written`,
    )
    cluster.broker.kill()
    cluster.broker.start()
    await cluster.ready()
    await cluster.client(async (_world, connect) => {
      const rpc = connect()
      const found = new Set<string>()
      for (let offset = 0; ;) {
        const response = await rpc.request({ request: FetchRequest, response: FetchResponse }, 12, {
          replicaId: -1,
          maxBytes: 1 << 20,
          topics: [
            {
              topic: 'busy',
              partitions: [{ partition: 0, fetchOffset: offset, partitionMaxBytes: 1 << 20 }],
            },
          ],
        })
        const values = decodeValues(response.responses[0]?.partitions[0]?.records ?? null)
        if (values.length === 0) break
        for (const stored of values) found.add(stored.split(/[: ]/)[1] ?? '')
        offset = Number(values.at(-1)?.split(':')[0]) + 1
      }
      for (const expected of [...written, 'last'])
        assert.ok(found.has(expected), `${expected} was acknowledged and is missing`)
      rpc.close()
    })
  }
})
