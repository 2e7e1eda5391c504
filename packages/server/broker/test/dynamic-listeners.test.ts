import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as protocol from '@samsa/protocol'
import { OperatedCluster } from './operated-cluster.ts'
import { connectTo } from './sim-nodes.ts'

const alterConfigs = {
  request: protocol.IncrementalAlterConfigsRequest,
  response: protocol.IncrementalAlterConfigsResponse,
}
const apiVersions = { request: protocol.ApiVersionsRequest, response: protocol.ApiVersionsResponse }
const listGroups = { request: protocol.ListGroupsRequest, response: protocol.ListGroupsResponse }

test('listeners are added and removed at run time, and never open without their security', async () => {
  const cluster = await OperatedCluster.start()
  const { static: fixed } = cluster.context(1).config
  const reach = (): Promise<string> =>
    cluster.nodes.client(async (_connect, world) => {
      const rpc = connectTo(world, 'node1', 9099)
      if ((await rpc.request(apiVersions, 0, {}).catch(() => undefined)) === undefined)
        return 'closed'
      return (await rpc.request(listGroups, 0, {}).catch(() => undefined)) === undefined
        ? 'needs credentials'
        : 'open'
    })
  const change = async (added: string, settings: Record<string, string> = {}): Promise<string> => {
    const configs = Object.entries({ listeners: fixed.text('listeners') + added, ...settings }).map(
      ([name, value]) => ({ name, value }),
    )
    const { responses } = await cluster.request(alterConfigs, 1, {
      resources: [{ resourceType: 4, resourceName: '1', configs }],
    })
    assert.equal(responses[0]?.errorCode, 0, responses[0]?.errorMessage ?? '')
    return await reach()
  }
  const add = (securityProtocol: string, settings = {}): Promise<string> =>
    change(',EXTRA://node1:9099', {
      'listener.security.protocol.map': `PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:${securityProtocol}`,
      ...settings,
    })

  assert.equal(await add('PLAINTEXT'), 'open')
  await cluster.stop(1)
  await cluster.restart(1)
  assert.deepEqual([await reach(), await change('')], ['open', 'closed'])
  assert.deepEqual(
    [await add('SSL'), await change(''), await add('SASL_PLAINTEXT')],
    ['closed', 'closed', 'closed'],
  )
  assert.equal(
    await add('SASL_PLAINTEXT', { 'listener.name.extra.sasl.enabled.mechanisms': 'SCRAM-SHA-256' }),
    'needs credentials',
  )
})
