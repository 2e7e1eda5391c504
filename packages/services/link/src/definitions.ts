// Reads and changes links at the brokers, with DescribeConfigs and IncrementalAlterConfigs.
import { KafkaClientError } from '@samsa/client'
import type { Admin, DescribeConfigsOptions } from '@samsa/client'
import { LINK_PREFIX, LINK_STATUS_KEY, linkKeys, linkValue } from '@samsa/config'
import type { LinkReport, Mirror, MirrorPartitionStatus } from '@samsa/config'
import { chunksOf, partitionKey } from '@samsa/stdx'

const ALL_BROKERS = { type: 'BROKER', name: '' } as const
/** A broker that has just died is still in the metadata. */
const STATUS_TIMEOUT_MS = 3000
/** The controller takes 10,000 records at once. */
const MAX_KEYS = 8000
/** A value is limited to 32 KiB. */
const OFFSETS_PER_KEY = 1500

export type Change = readonly [key: string, value: string | null]

export interface ClusterStatus {
  /** By partition key. */
  readonly partitions: ReadonlyMap<string, MirrorPartitionStatus>
  /** By link. */
  readonly reports: ReadonlyMap<string, LinkReport>
  /** The brokers that know no links: Apache Kafka, or an older Samsa. */
  readonly unableBrokers: readonly number[]
  /** Those of an older Samsa, whose services would run the queries and delays of a standby. */
  readonly olderBrokers: readonly number[]
}

/** The keys of all links, without their secrets. */
export async function readStored(
  admin: Admin,
  options: DescribeConfigsOptions = {},
): Promise<Map<string, string>> {
  const [entries = []] = (await admin.describeConfigs([ALL_BROKERS], options)).all().values()
  return new Map(
    entries.flatMap(({ name, value }) =>
      name.startsWith(LINK_PREFIX) && value !== null ? [[name, value]] : [],
    ),
  )
}

/** Changes the keys in their order, and up to 8,000 of them atomically. Null deletes one. */
export async function store(admin: Admin, changes: Iterable<Change>): Promise<void> {
  const configs = Array.from(changes, ([name, value]) =>
    value === null
      ? ({ name, operation: 'DELETE' } as const)
      : ({ name, operation: 'SET', value } as const),
  )
  for (const some of chunksOf(configs, MAX_KEYS))
    (await admin.incrementalAlterConfigs([{ ...ALL_BROKERS, configs: some }])).all()
}

export async function storeMirrors(
  admin: Admin,
  mirrors: Iterable<readonly [topic: string, mirror: Mirror | null]>,
): Promise<void> {
  await store(
    admin,
    Array.from(mirrors, ([topic, mirror]) => [linkKeys.mirror(topic), mirror && linkValue(mirror)]),
  )
}

/** Gives a mirror another state, without what belonged only to the former. */
export function stateChange(
  topic: string,
  { link, topicId, sourceTopicId, createdAtMs }: Mirror,
  change: Pick<Mirror, 'state'> & Partial<Mirror>,
): Change {
  const mirror = { link, topicId, sourceTopicId, createdAtMs, ...change }
  return [linkKeys.mirror(topic), linkValue(mirror)]
}

/** Stores what `copiedOffsets` reads. */
export function copiedChanges(topic: string, offsets: readonly number[]): Change[] {
  return Array.from(chunksOf(offsets, OFFSETS_PER_KEY), (some, part) => [
    linkKeys.copied(topic, part),
    some.join(' '),
  ])
}

/**
 * Stores states together with their `copiedChanges`. The controller of an older Samsa rejects those,
 * and a cutover must not wait for the end of an upgrade. It then does without them.
 */
export async function storeCutover(admin: Admin, changes: readonly Change[]): Promise<void> {
  try {
    await store(admin, changes)
  } catch (error) {
    const isUnknownKey =
      KafkaClientError.is(error, 'INVALID_CONFIG') &&
      /link\.copied\..* not a valid/.test(error.message)
    if (!isUnknownKey) throw error
    await store(
      admin,
      changes.map(([key, value]) => [key, key.startsWith('link.copied.') ? null : value]),
    )
  }
}

/** Asks all brokers. It lacks the partitions of those that do not respond. */
export async function readStatus(admin: Admin): Promise<ClusterStatus> {
  const { nodes } = await admin.describeCluster()
  const partitions = new Map<string, MirrorPartitionStatus>()
  const reports = new Map<string, LinkReport>()
  const unableBrokers: number[] = []
  const olderBrokers: number[] = []
  const options = { configNames: [LINK_STATUS_KEY], timeoutMs: STATUS_TIMEOUT_MS }
  const ask = async ({ id: nodeId }: { readonly id: number }): Promise<void> => {
    const resource = { type: 'BROKER', name: String(nodeId) } as const
    const [entries = []] = (await admin.describeConfigs([resource], options)).values()
    if (entries instanceof Error) return
    if (entries.length === 0) unableBrokers.push(nodeId)
    // A former leader or service may not know yet that it has been replaced.
    for (const { name, value } of entries) {
      if (name === LINK_STATUS_KEY) {
        if (JSON.parse(value ?? '').knowsStandbys !== true) olderBrokers.push(nodeId)
      } else if (name.startsWith(`${LINK_STATUS_KEY}.partitions.`)) {
        const status: MirrorPartitionStatus = JSON.parse(value ?? '')
        const key = partitionKey(status.topic, status.partition)
        if (status.endOffset >= (partitions.get(key)?.endOffset ?? 0)) partitions.set(key, status)
      } else if (name.startsWith(`${LINK_STATUS_KEY}.reports.`)) {
        const report: LinkReport = JSON.parse(value ?? '')
        if (report.atMs >= (reports.get(report.link)?.atMs ?? 0)) reports.set(report.link, report)
      }
    }
  }
  await Promise.all(nodes.map(ask))
  return { partitions, reports, unableBrokers, olderBrokers: olderBrokers.sort((a, b) => a - b) }
}
