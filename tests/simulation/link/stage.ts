// A link between two simulated nodes, as the tests of links begin with it.
import { reservedFor } from '@samsa/auth'
import type { AclBinding, Admin, Kafka } from '@samsa/client'
import { STANDARD_AUTHORIZER } from '@samsa/config'
import type { LinkSettings } from '@samsa/config'
import type { Links } from '@samsa/link'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { LinkedClusters } from './linked-clusters.ts'

interface Stage {
  readonly clusters: LinkedClusters
  readonly world: World
  readonly source: Kafka
  readonly target: Kafka
  readonly theirs: Admin
  readonly ours: Admin
  readonly links: Links
  /** Lets a full round pass. */
  readonly round: () => Promise<void>
  readonly write: (count: number) => Promise<void>
  readonly problems: () => Promise<string>
  /** Changes the settings of the link, and lets it apply them. */
  readonly update: (change: Partial<LinkSettings>) => Promise<void>
}

export const ORDERS = { topic: 'orders', partition: 0 }
export const allow = {
  principal: 'User:ann',
  host: '*',
  operation: 'READ',
  permissionType: 'ALLOW',
} as const

export const everyone = { ...allow, principal: 'User:ANONYMOUS', operation: 'ALL' } as const

export function on(resourceName: string, resourceType: AclBinding['resourceType'] = 'TOPIC') {
  return { resourceType, resourceName, patternType: 'LITERAL' } as const
}

export async function aclsOfAnn(admin: Admin): Promise<string[]> {
  const acls = await admin.describeAcls({ principal: 'User:ann' })
  return acls.map(({ resourceName, operation }) => `${operation} ${resourceName}`).sort()
}

/** The source has `orders` with three records, and the target has `own`. */
export async function withLink(run: (stage: Stage) => Promise<void>): Promise<void> {
  const clusters = new LinkedClusters(1, {
    size: 1,
    isReversible: true,
    config: {
      'authorizer.class.name': STANDARD_AUTHORIZER,
      'allow.everyone.if.no.acl.found': 'true',
    },
    configOf: (side) =>
      side === 'source' ? { 'log.retention.ms': '-1', 'log.cleaner.backoff.ms': '500' } : {},
    reserved: reservedFor('connect', {
      Topic: ['connect-configs'],
      Group: ['connect'],
      TransactionalId: ['connect'],
    }),
  })
  await clusters.nodes.ready()
  await clusters.nodes.client(async (_, world) => {
    const [source, target] = [clusters.kafka('source', world), clusters.kafka('target', world)]
    const [theirs, ours, producer] = [source.admin(), target.admin(), source.producer()]
    const round = (): Promise<void> => sleep(world.clock, 6500)
    const write = async (count: number): Promise<void> => {
      for (let sent = 0; sent < count; sent++) await producer.send({ ...ORDERS, value: 'x' })
    }
    await theirs.createTopics([
      { name: 'orders', partitions: 1, configs: { 'segment.ms': '999999' } },
    ])
    await ours.createTopics([{ name: 'own', partitions: 1 }])
    await write(3)
    // The source reserves their topics, so the link cannot tell that it has none.
    const links = await clusters.link(world, { without: ['connectors', 'sql'] })
    const problems = async (): Promise<string> => String((await links.view('old')).report?.problems)
    await round()
    const update = async (change: Partial<LinkSettings>): Promise<void> => {
      await links.update('old', { ...(await links.view('old')).settings, ...change })
      await round()
    }
    const helpers = { round, write, problems, update }
    await run({ clusters, world, source, target, theirs, ours, links, ...helpers })
  })
}

export async function endOffset(admin: Admin): Promise<number> {
  return (await admin.listOffsets([{ ...ORDERS, offset: 'latest' }])).one('orders-0').offset
}

export async function committed(admin: Admin): Promise<number | undefined> {
  const offsets = (await admin.listConsumerGroupOffsets({ billing: [ORDERS] })).one('billing')
  return offsets.one('orders-0')?.offset
}
