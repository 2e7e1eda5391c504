import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reservedFor, servicePrincipal } from '@samsa/auth'
import type { Grant } from '@samsa/auth'
import { STANDARD_AUTHORIZER } from '@samsa/config'
import { apis } from '@samsa/protocol'
import type { RpcClient } from '@samsa/wire'
import { code } from '../../src/base/error-codes.ts'
import { acl, createAcls } from '../sim-acls.ts'
import { encodeBatch, createTopic, produce } from '../sim-cluster.ts'
import { authenticate, password, pause, saslNodes } from './sasl-nodes.ts'

const CONFIG = {
  'authorizer.class.name': STANDARD_AUTHORIZER,
  'super.users': 'User:alice;User:node',
  'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
}

async function impersonate(
  rpc: RpcClient,
  principal: string,
  grants: Grant[] = [],
): Promise<number> {
  return (
    await rpc.request(apis.SaslAuthenticate, 2, {
      authBytes: Buffer.from(JSON.stringify({ principal, grants })),
    })
  ).errorCode
}

test('only a node impersonates, once, and re-authentication does not bring its permissions back', async () => {
  const nodes = saslNodes({
    ...CONFIG,
    'super.users': 'User:alice',
    'connections.max.reauth.ms': '5000',
  })
  await nodes.ready()
  await nodes.client(async (connect, world) => {
    const as = (user: string, port?: number): Promise<RpcClient> =>
      authenticate(connect(1, port), world, password('PLAIN', user))
    const DENIED = code.CLUSTER_AUTHORIZATION_FAILED
    const alice = await as('alice')
    await createTopic(alice, 'pay', 1)
    assert.equal(await impersonate(await as('node'), 'User:alice'), DENIED, 'without ClusterAction')
    await createAcls(alice, acl('ALLOW', 'All', 'Cluster', 'kafka-cluster'))
    await pause(world, 1000)
    assert.equal(await impersonate(await as('bob'), 'User:alice'), DENIED, 'not a node')
    assert.equal(
      await impersonate(await as('alice', 9093), 'User:bob'),
      DENIED,
      'on another listener',
    )
    const node = await as('node')
    assert.deepEqual(
      [await impersonate(node, 'User:alice'), await impersonate(node, 'User:bob')],
      [0, DENIED],
    )

    assert.equal((await produce(alice, 'pay', 0, encodeBatch(['a'], 0))).errorCode, 0)
    assert.equal(await impersonate(alice, 'User:bob'), 0)
    for (const delayMs of [0, 6000]) {
      await pause(world, delayMs)
      assert.equal(
        (await produce(alice, 'pay', 0, encodeBatch(['a'], 0))).errorCode,
        code.TOPIC_AUTHORIZATION_FAILED,
      )
    }
  })
})

test('all nodes reserve what one broker hosts, also while it is down', async () => {
  const reservedOf = (id: number) => (id === 3 ? reservedFor('registry', { Topic: ['kept'] }) : [])
  const nodes = saslNodes(CONFIG, { 1: 'controller', 2: 'broker', 3: 'broker' }, { reservedOf })
  await nodes.ready()
  nodes.machine(3).kill()
  await nodes.client(async (connect, world) => {
    const as = (user: string): Promise<RpcClient> =>
      authenticate(connect(2), world, password('PLAIN', user))
    await createAcls(
      await as('alice'),
      acl('ALLOW', 'All', 'Topic', '*'),
      acl('ALLOW', 'Create', 'Cluster', 'kafka-cluster'),
    )
    await pause(world, 20_000)
    const [bob, registry] = [await as('bob'), await as('node')]
    await impersonate(registry, servicePrincipal('registry'))
    await assert.rejects(createTopic(bob, 'kept', 1), /Authorization failed/)
    await assert.rejects(createTopic(registry, '_schemas', 1), /Authorization failed/)
    await createTopic(bob, '_schemas', 1)
    await createTopic(registry, 'kept', 1)
    await pause(world, 1000)
    assert.equal((await produce(registry, 'kept', 0, encodeBatch(['a'], 0))).errorCode, 0)
    assert.equal(
      (await produce(bob, 'kept', 0, encodeBatch(['a'], 0))).errorCode,
      code.TOPIC_AUTHORIZATION_FAILED,
    )
  })
})

test('a controller on another node knows the grants and the limits of an impersonation', async () => {
  const reservedOf = () => reservedFor('registry', { Topic: ['kept'] })
  const nodes = saslNodes(CONFIG, { 1: 'controller', 2: 'broker' }, { reservedOf })
  await nodes.ready()
  await nodes.client(async (connect, world) => {
    const asNode = (): Promise<RpcClient> =>
      authenticate(connect(2), world, password('PLAIN', 'node'))
    const [bob, alice] = [await asNode(), await asNode()]
    await impersonate(bob, 'User:bob', [
      { type: 'Topic', name: 'query-', isPrefix: true, operations: ['Create', 'Describe'] },
    ])
    await createTopic(bob, 'query-changelog', 1)
    await assert.rejects(createTopic(bob, 'other', 1), /Authorization failed/)
    await createTopic(alice, 'kept', 1)
    await impersonate(alice, 'User:alice')
    const topics = [{ name: 'kept', count: 2, assignments: null }]
    const { results } = await alice.request(apis.CreatePartitions, 3, { topics, timeoutMs: 5000 })
    assert.equal(results[0]?.errorCode, code.TOPIC_AUTHORIZATION_FAILED)
  })
})
