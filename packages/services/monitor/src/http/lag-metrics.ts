import { labelText } from '@samsa/metrics'
import { sumOf } from '@samsa/stdx'
import { groupStatus } from '../lag/status-rules.ts'
import type { WatchedGroup } from '../lag/watched-group.ts'
import type { Monitor, Watched } from '../monitor.ts'

/** The gauges of kafka_exporter 1.12, of Burrow 1.9, and our own. */
const GAUGES = {
  kafka_brokers: 'The number of brokers.',
  kafka_broker_info: 'The address of a broker.',
  kafka_topic_partitions: 'The number of partitions.',
  kafka_topic_partition_current_offset: 'The high watermark.',
  kafka_topic_partition_oldest_offset: 'The log start offset.',
  kafka_topic_partition_leader: 'The id of the leader.',
  kafka_topic_partition_leader_is_preferred: '1 if the first replica leads.',
  kafka_topic_partition_replicas: 'The number of replicas.',
  kafka_topic_partition_in_sync_replica: 'The size of the ISR.',
  kafka_topic_partition_under_replicated_partition: '1 if a replica is not in the ISR.',
  kafka_consumergroup_members: 'The number of members.',
  kafka_consumergroup_current_offset: 'The committed offset; -1 without one.',
  kafka_consumergroup_current_offset_sum: 'The sum of the committed offsets in a topic.',
  kafka_consumergroup_lag: 'The lag in a partition; -1 without a committed offset.',
  kafka_consumergroup_lag_sum: 'The lag in a topic.',
  burrow_kafka_topic_partition_offset: 'The high watermark.',
  burrow_kafka_consumer_lag_total: 'The lag of a group.',
  burrow_kafka_consumer_status: '1 OK, 2 WARN, 3 ERR.',
  burrow_kafka_consumer_partition_lag: 'The lag in a partition.',
  burrow_kafka_consumer_current_offset: 'The committed offset, once the window is full.',
  burrow_kafka_topic_partition_status:
    '1 OK, 2 WARN, 4 STOP, 5 STALL, 6 REWIND, once the window is full.',
  samsa_consumergroup_behind_seconds: 'The age of the oldest unread record.',
  samsa_consumergroup_catch_up_seconds:
    'The time until the lag is 0; absent if the lag does not shrink.',
  samsa_monitor_up: '1 if the last round had no problem.',
  samsa_monitor_updated_timestamp_seconds: 'When the monitor last reached the cluster.',
}

const STATUS_NUMBERS = { OK: 1, WARN: 2, ERR: 3, STOP: 4, STALL: 5, REWIND: 6 }

type Name = keyof typeof GAUGES
/** The labels are text, because many gauges share them. */
type Add = (name: Name, labels: string, value: number) => void

/** The last round in Prometheus's text format. A scrape sends no request to the cluster. */
export function lagMetrics({ watched, problem }: Monitor): string {
  const texts = new Map(
    Object.entries(GAUGES).map(([name, help]) => [
      name,
      [`# HELP ${name} ${help}\n# TYPE ${name} gauge\n`],
    ]),
  )
  const add: Add = (name, labels, value) =>
    void texts.get(name)?.push(`${name}${labels} ${value}\n`)
  add('samsa_monitor_up', '', Number(problem === undefined))
  add('samsa_monitor_updated_timestamp_seconds', '', (watched.updatedAtMs ?? 0) / 1000)
  add('kafka_brokers', '', watched.cluster.brokers.size)
  for (const [id, { host, port }] of watched.cluster.brokers)
    add('kafka_broker_info', labelText({ address: `${host}:${port}`, id: `${id}` }), 1)
  for (const topic of watched.topics.names) addTopic(add, watched, topic)
  for (const group of watched.groups.values()) addGroup(add, watched, group)
  return Array.from(texts.values(), (lines) => lines.join('')).join('')
}

function addTopic(add: Add, { topics, settings }: Watched, topic: string): void {
  const cluster = labelText({ cluster: settings.clusterName })
  add('kafka_topic_partitions', labelText({ topic }), topics.partitionsOf(topic).length)
  for (const {
    partition,
    leaderId,
    replicas,
    inSyncCount,
    startOffset,
    endOffset,
    recentEnds,
  } of topics.partitionsOf(topic)) {
    const labels = `{partition="${partition}",topic="${topic}"}`
    add('kafka_topic_partition_leader', labels, leaderId)
    add('kafka_topic_partition_leader_is_preferred', labels, Number(leaderId === replicas[0]))
    add('kafka_topic_partition_replicas', labels, replicas.length)
    add('kafka_topic_partition_in_sync_replica', labels, inSyncCount)
    add(
      'kafka_topic_partition_under_replicated_partition',
      labels,
      Number(inSyncCount < replicas.length),
    )
    if (recentEnds.length === 0) continue
    add('kafka_topic_partition_oldest_offset', labels, startOffset)
    add('kafka_topic_partition_current_offset', labels, endOffset)
    add('burrow_kafka_topic_partition_offset', withPartition(cluster, topic, partition), endOffset)
  }
}

function addGroup(add: Add, { topics, settings }: Watched, group: WatchedGroup): void {
  const summary = group.summary()
  const exporter = labelText({ consumergroup: group.groupId })
  const burrow = labelText({ cluster: settings.clusterName, consumer_group: group.groupId })
  add('kafka_consumergroup_members', exporter, summary.members)
  if (group.positions.size === 0) return
  const committed = [...group.positions.values()]
  const totalLag = sumOf(committed, ({ lag }) => lag)
  add('burrow_kafka_consumer_lag_total', burrow, totalLag)
  add('burrow_kafka_consumer_status', burrow, STATUS_NUMBERS[groupStatus(committed)])
  if (summary.behindMs !== null)
    add('samsa_consumergroup_behind_seconds', exporter, summary.behindMs / 1000)
  if (summary.catchUpMs !== null)
    add('samsa_consumergroup_catch_up_seconds', exporter, summary.catchUpMs / 1000)
  for (const topic of summary.topics) {
    let [offsetSum, lagSum] = [0, 0]
    for (const source of topics.partitionsOf(topic)) {
      const position = group.positions.get(source)
      const [ofExporter, ofBurrow] = [
        withPartition(exporter, topic, source.partition),
        withPartition(burrow, topic, source.partition),
      ]
      offsetSum += position?.offset ?? 0
      lagSum += position?.lag ?? 0
      add('kafka_consumergroup_current_offset', ofExporter, position?.offset ?? -1)
      add('kafka_consumergroup_lag', ofExporter, position?.lag ?? -1)
      add('burrow_kafka_consumer_partition_lag', ofBurrow, position?.lag ?? 0)
      if (position?.window.length !== settings.windowSize) continue
      add('burrow_kafka_consumer_current_offset', ofBurrow, position.offset)
      add('burrow_kafka_topic_partition_status', ofBurrow, STATUS_NUMBERS[position.status])
    }
    const ofTopic = labelText({ consumergroup: group.groupId, topic })
    add('kafka_consumergroup_current_offset_sum', ofTopic, offsetSum)
    add('kafka_consumergroup_lag_sum', ofTopic, lagSum)
  }
}

/** The name of a topic needs no escapes. */
function withPartition(labels: string, topic: string, partition: number): string {
  return `${labels.slice(0, -1)},partition="${partition}",topic="${topic}"}`
}
