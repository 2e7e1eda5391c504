import { mergePartition, NO_LEADER_CHANGE } from '@samsa/metadata'
import type {
  MetadataImage,
  MetadataRecord,
  MetadataRecordTypes,
  PartitionRegistration,
} from '@samsa/metadata'
import type { Clock, Logger } from '@samsa/ports'
import { isCleanElection } from '@samsa/health'
import { PartitionLines } from '../base/partition-lines.ts'

/** Logs each fencing, election and ISR change of the active controller, with its cause. */
export class ChangeLog {
  readonly #logger: Logger
  readonly #lines: PartitionLines

  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger
    this.#lines = new PartitionLines(logger, clock)
  }

  /** `before` is the state that the records of this decision change. */
  committed(records: readonly MetadataRecord[], before: MetadataImage): void {
    let cause = ''
    for (const record of records) {
      cause = record.cause ?? cause
      if (record.type === 'PartitionChangeRecord') {
        const { topicId, partitionId } = record.data
        const topic = before.topics.byId.get(topicId)
        const partition = topic?.partitions[partitionId]
        if (topic !== undefined && partition !== undefined)
          this.#partitionChanged(`${topic.name}-${partitionId}`, partition, record.data, cause)
      } else if (record.type === 'BrokerRegistrationChangeRecord' && record.data.fenced !== 0) {
        const { brokerId, brokerEpoch, fenced } = record.data
        const message = fenced > 0 ? 'fenced a broker' : 'unfenced a broker'
        this.#logger.info(message, { brokerId, brokerEpoch, cause })
      } else if (record.type === 'UnregisterBrokerRecord') {
        this.#logger.info('unregistered a broker', { brokerId: record.data.brokerId })
      }
    }
  }

  stop(): void {
    this.#lines.stop()
  }

  #partitionChanged(
    name: string,
    before: PartitionRegistration,
    change: MetadataRecordTypes['PartitionChangeRecord'],
    cause: string,
  ): void {
    const { leader, isr } = change
    if (leader !== NO_LEADER_CHANGE && leader !== before.leader) {
      const fields = { from: before.leader, to: leader, cause }
      if (leader < 0) this.#lines.add('info', 'no leader can be elected', fields, name)
      else if (isCleanElection(before, mergePartition(before, change)))
        this.#lines.add('info', 'elected a leader', fields, name)
      else this.#lines.add('warn', 'elected a leader that may lack records', fields, name)
    }
    if (isr === null) return
    const left = before.isr.filter((id) => !isr.includes(id))
    const joined = isr.filter((id) => !before.isr.includes(id))
    const fields = { ...(left.length > 0 && { left }), ...(joined.length > 0 && { joined }), cause }
    if (left.length + joined.length > 0) this.#lines.add('info', 'changed the ISR', fields, name)
  }
}
