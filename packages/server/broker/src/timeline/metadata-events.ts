import { aclText } from '@samsa/auth'
import { brokerKeyType } from '@samsa/config'
import { EventList } from '@samsa/health'
import type { ClusterEvent } from '@samsa/health'
import { configKey, mergePartition, ResourceType } from '@samsa/metadata'
import type {
  MetadataDelta,
  MetadataRecord,
  MetadataRecordTypes,
  RecordObserver,
} from '@samsa/metadata'
import type { LogBatch } from '@samsa/raft'
import type { Journal } from './journal.ts'

/**
 * Turns the committed batches of the metadata log into events. They depend only on the log, so all
 * brokers have the same ones, whichever controller has written them.
 */
export class MetadataEvents implements RecordObserver {
  /** Why this node has won the election of an epoch. The others do not know. */
  victory: { readonly epoch: number; readonly cause: string } | undefined
  readonly #journal: Pick<Journal, 'addCommitted'>
  readonly #events = new EventList()
  /** The ids of the topics that the batch creates. */
  readonly #created = new Set<string>()

  constructor(journal: Pick<Journal, 'addCommitted'>) {
    this.#journal = journal
  }

  beforeRecord(record: MetadataRecord, state: MetadataDelta): void {
    const events = this.#events
    events.cause = record.cause ?? events.cause
    switch (record.type) {
      case 'TopicRecord':
        this.#created.add(record.data.topicId)
        return events.topicCreated(record.data.name)
      case 'RemoveTopicRecord':
        return events.topicDeleted(state.topic(record.data.topicId)?.name ?? '')
      case 'PartitionRecord': {
        const { topicId, partitionId } = record.data
        if (this.#created.has(topicId)) return
        return events.partitionAdded(state.topic(topicId)?.name ?? '', partitionId)
      }
      case 'PartitionChangeRecord': {
        const { topicId, partitionId } = record.data
        const topic = state.topic(topicId)
        const before = topic?.partitions[partitionId]
        if (topic === undefined || before === undefined) return
        return events.partitionChanged(
          topic.name,
          partitionId,
          before,
          mergePartition(before, record.data),
        )
      }
      case 'ConfigRecord':
        return this.#configChanged(record.data, state)
      default:
        this.#brokerChanged(record)
        this.#clusterChanged(record, state)
    }
  }

  afterBatch(batch: LogBatch): void {
    for (const record of batch.kind === 'control' ? batch.records : []) {
      const event = { kind: 'controller', severity: 'note' } as const
      if (record.type === 'LEADER_CHANGE') {
        const { leaderId } = record.value
        const summary = `Node ${leaderId} became the active controller, in epoch ${batch.epoch}.`
        const cause = this.victory?.epoch === batch.epoch ? this.victory.cause : undefined
        this.#events.add({ ...event, summary, cause, brokers: [leaderId] })
      } else if (record.type === 'KRAFT_VOTERS') {
        const brokers = record.value.voters.map(({ voterId }) => voterId)
        this.#events.add({ ...event, summary: `The voters are ${brokers.join(', ')}.`, brokers })
      }
    }
    const { baseOffset, epoch, appendTimestampMs } = batch
    this.#created.clear()
    this.#journal.addCommitted(
      this.#events.take(`log${epoch}-${baseOffset}`, appendTimestampMs),
      baseOffset,
    )
  }

  #brokerChanged({ type, data }: MetadataRecord): void {
    const add = (id: number, what: string, severity: ClusterEvent['severity'] = 'note'): void =>
      this.#events.add({
        kind: 'broker',
        severity,
        summary: `Broker ${id} ${what}.`,
        brokers: [id],
      })
    if (type === 'RegisterBrokerRecord') add(data.brokerId, 'registered')
    if (type === 'UnregisterBrokerRecord') add(data.brokerId, 'was unregistered', 'warning')
    if (type !== 'BrokerRegistrationChangeRecord') return
    if (data.inControlledShutdown === 1) add(data.brokerId, 'began to shut down')
    if (data.fenced > 0) add(data.brokerId, 'was fenced', 'warning')
    if (data.fenced < 0) add(data.brokerId, 'was unfenced')
    if (data.logDirs.length > 0) add(data.brokerId, 'lost a log directory', 'warning')
  }

  /** As in DescribeConfigs, passwords and the values of unknown broker keys are secret. */
  #configChanged(record: MetadataRecordTypes['ConfigRecord'], state: MetadataDelta): void {
    const { resourceType: type, resourceName, name, value } = record
    const before = state.configs(configKey({ type, name: resourceName }))?.values.get(name)
    const after = value ?? undefined
    const isSecret =
      type === ResourceType.BROKER && (brokerKeyType(name) ?? 'PASSWORD') === 'PASSWORD'
    // An event only for another value would tell whether a guess is the secret.
    if (before === after && !isSecret) return
    const shown = (text: string | undefined) => (isSecret && text !== undefined ? null : text)
    this.#events.configChanged(ownerOf(type, resourceName), name, shown(before), shown(after))
  }

  #clusterChanged({ type, data }: MetadataRecord, state: MetadataDelta): void {
    const add = (kind: 'config' | 'access', summary: string): void =>
      this.#events.add({ kind, severity: 'note', summary })
    if (type === 'FeatureLevelRecord')
      add('config', `The feature ${data.name} has the level ${data.featureLevel}.`)
    if (type === 'ClientQuotaRecord') {
      const entity = data.entity.map(
        ({ entityType, entityName }) => `${entityType} ${entityName ?? '(default)'}`,
      )
      add(
        'config',
        `The quota ${data.key} of ${entity.join(', ')} was ${data.remove ? 'removed' : `set to ${data.value}`}.`,
      )
    }
    if (type === 'AccessControlEntryRecord') add('access', `An ACL was added: ${aclText(data)}.`)
    const removed = type === 'RemoveAccessControlEntryRecord' ? state.acl(data.id) : undefined
    if (removed !== undefined) add('access', `An ACL was removed: ${aclText(removed)}.`)
    if (type === 'UserScramCredentialRecord')
      add('access', `The SCRAM credentials of ${data.name} were set.`)
    if (type === 'RemoveUserScramCredentialRecord')
      add('access', `SCRAM credentials of ${data.name} were removed.`)
  }
}

function ownerOf(type: number, name: string): Parameters<EventList['configChanged']>[0] {
  if (type === ResourceType.TOPIC) return { topic: name }
  if (type === ResourceType.GROUP) return { group: name }
  if (type !== ResourceType.BROKER) return { owner: `the subscription ${name}` }
  return name === ''
    ? { owner: 'all brokers' }
    : { owner: `broker ${name}`, brokers: [Number(name)] }
}
