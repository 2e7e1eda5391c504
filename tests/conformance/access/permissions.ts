import { apiKeys, apis, ZERO_UUID } from '@samsa/protocol'
import { brokerHandlers } from '../../../packages/server/broker/src/handlers/broker-handlers.ts'
import { controllerHandlers } from '../../../packages/server/broker/src/handlers/controller-handlers.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode } from '../../harness/nodes.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'
import { PermissionClient } from './permission-client.ts'
import { streamsMember, variants } from './permission-requests.ts'
import type { Values } from './permission-requests.ts'
import { settings, users } from './permission-users.ts'

/** These come before authentication. */
const UNCHECKED: readonly number[] = [
  apiKeys.ApiVersions,
  apiKeys.SaslHandshake,
  apiKeys.SaslAuthenticate,
]
const NEW_TOPIC: Values = { ...variants['CreateTopics']?.[0], validateOnly: false }

export const permissions: Suite = {
  name: 'permissions',
  title:
    'every API and version on both listeners, with each permission alone and with each one missing',
  smoke: true,
  light: true,
  ownNode: true,
  async run(context) {
    const node = await BrokerNode.start(context.target, { settings, cheapJvm: true })
    await using client = new PermissionClient()
    try {
      await prepare(client, node.port)
      await askAll(context, client, 'broker', node.port)
      await askAll(context, client, 'controller', node.controllerPort)
      await deleteTopics(context, client, node.port)
    } finally {
      await node.kill()
      node.remove()
    }
  },
}

/** Creates the ACLs, topics, groups with offsets, groups with a member, and open transactions. */
async function prepare(client: PermissionClient, port: number): Promise<void> {
  const admin = await client.connection(port, 'admin')
  const succeed = (api: string, version: number, values: Values): Promise<void> =>
    eventually(
      `${api} succeeds`,
      async () =>
        /errorCode=[^0].*/i.exec(await client.ask(port, 'admin', api, version, values))?.[0],
    )
  const resources = ['yes', 'no']
  const creations = [...users].flatMap(([user, entries]) =>
    entries.map((entry) => ({ ...entry, principal: `User:${user}` })),
  )
  await succeed('CreateAcls', 3, { creations })
  await succeed('CreateTopics', 7, { ...NEW_TOPIC, resources })
  await succeed('ListOffsets', 7, { resources })
  for (const { name, topicId } of (await admin.request(apis.Metadata, 12, { topics: null })).topics)
    client.topicIds.set(name ?? '', topicId)
  for (const keyType of [0, 1, 2])
    await succeed('FindCoordinator', 6, {
      keyType,
      coordinatorKeys: [`yes:${client.topicIds.get('yes')}:0`],
    })
  await eventually('a share group has an assignment', async () => {
    const { assignment } = await admin.request(apis.ShareGroupHeartbeat, 1, {
      groupId: 'yes-share',
      memberId: 'm',
      subscribedTopicNames: ['yes'],
    })
    return assignment?.topicPartitions.length === 1 ? undefined : 'it has none'
  })
  await succeed('AlterShareGroupOffsets', 0, { resources, groupId: 'yes-reset' })
  await succeed('StreamsGroupHeartbeat', 0, { ...streamsMember, groupId: 'yes-streams' })
  for (const name of resources) {
    await succeed('OffsetCommit', 8, { resources, groupId: name })
    await succeed('ConsumerGroupHeartbeat', 1, {
      resources,
      groupId: `${name}-active`,
      memberId: 'm',
      rebalanceTimeoutMs: 60_000,
      topicPartitions: [],
    })
    const transaction = {
      transactionalId: name,
      transactionTimeoutMs: 900_000,
      producerId: -1,
      producerEpoch: -1,
    }
    await succeed('InitProducerId', 4, transaction)
    const { producerId, producerEpoch } = await admin.request(apis.InitProducerId, 4, transaction)
    await succeed('AddPartitionsToTxn', 4, {
      transactions: [
        {
          transactionalId: name,
          producerId,
          producerEpoch,
          topics: resources.map((topic) => ({ name: topic, partitions: [0] })),
        },
      ],
    })
  }
}

async function askAll(
  { log, smoke }: SuiteContext,
  client: PermissionClient,
  listener: 'broker' | 'controller',
  port: number,
): Promise<void> {
  for (const { apiKey, name, needs, lowestVersion, highestVersion } of listener === 'broker'
    ? brokerHandlers
    : controllerHandlers) {
    if (UNCHECKED.includes(apiKey)) continue
    if (name === 'DescribeDelegationToken') await catchUp(client, port)
    const restricted = new Set<string>()
    const oldest = smoke ? highestVersion : Math.max(lowestVersion, name === 'Produce' ? 3 : 0)
    for (let version = oldest; version <= highestVersion; version++) {
      for (const [at, values] of (variants[name] ?? [{}]).entries()) {
        const responses = await collectResponses((user) =>
          client.ask(port, user, name, version, values),
        )
        for (const [user, response] of responses)
          if (response !== responses.get('everything')) restricted.add(user)
        await log.step(`${listener} ${name} v${version} #${at}`, () => grouped(responses))
      }
    }
    if (smoke) continue
    for (const { resource, operation, or } of needs) {
      // TwoPhaseCommit belongs to an unstable version, and Apache Kafka has no restores.
      const isOfRestore = name === 'Produce' && operation === 'AlterConfigs'
      if (or !== undefined || operation === 'TwoPhaseCommit' || isOfRestore) continue
      log.check(
        `${listener} ${name} needs ${operation} on ${resource}, as it declares`,
        restricted.has(`no-${resource}-${operation}`),
      )
    }
  }
}

/**
 * Waits until the node has applied all earlier changes. Apache Kafka's broker can be seconds behind
 * after many new tokens.
 */
async function catchUp(client: PermissionClient, port: number): Promise<void> {
  const principal = `User:marker-${port}`
  await client.ask(port, 'admin', 'CreateAcls', 3, { ...variants['CreateAcls']?.[0], principal })
  await eventually('the node has applied all changes', async () => {
    const found = await client.ask(port, 'admin', 'DescribeAcls', 3, {
      ...variants['DescribeAcls']?.[0],
      principalFilter: principal,
    })
    return found.includes(principal) ? undefined : found
  })
}

/** DeleteTopics cannot only validate, so its topics are created again for each user. */
async function deleteTopics(
  { log }: SuiteContext,
  client: PermissionClient,
  port: number,
): Promise<void> {
  const admin = await client.connection(port, 'admin')
  const resources = ['yes-deleted', 'no-deleted']
  const topics = resources.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }))
  for (const [by, values] of Object.entries({ name: { topicId: ZERO_UUID }, id: { name: null } })) {
    const responses = await collectResponses(async (user) => {
      const created = await admin.request(apis.CreateTopics, 7, { topics })
      for (const { name, topicId, errorCode } of created.topics)
        if (errorCode === 0) client.topicIds.set(name, topicId)
      return await client.ask(port, user, 'DeleteTopics', 6, { resources, ...values })
    })
    await log.step(`DeleteTopics of existing topics by ${by}`, () => grouped(responses))
  }
}

async function collectResponses(
  ask: (user: string) => Promise<string>,
): Promise<Map<string, string>> {
  const responses = new Map<string, string>()
  for (const user of users.keys()) responses.set(user, await ask(user))
  return responses
}

/** A line for each different response, with its users. */
function grouped(responses: ReadonlyMap<string, string>): string {
  const byResponse = Map.groupBy(responses.keys(), (user) => responses.get(user))
  return Array.from(byResponse, ([response, names]) => `${response} for ${names.join(' ')}`).join(
    '\n',
  )
}
