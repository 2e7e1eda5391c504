import type { AcknowledgeType, ShareRecord } from '@samsa/client'
import { assert } from '@samsa/stdx'
import { valueOf } from './clients.ts'
import type { ClientProcess, Clients, Contents, Workload } from './clients.ts'
import { emptyContents } from './consumers.ts'
import { committedShareStates, firstOpenOffset, isDecided, startOffsetOf } from './share-states.ts'

const DELIVERY_LIMIT = 4
const GROUP_CONFIGS = Object.entries({
  'share.auto.offset.reset': 'earliest',
  'share.delivery.count.limit': `${DELIVERY_LIMIT}`,
  'errors.deadletterqueue.topic.name': 'dlq.ledger',
  'errors.deadletterqueue.copy.record.enable': 'true',
}).map(([name, value]) => ({ name, value, operation: 'SET' as const }))

/**
 * The members of a share group accept, release and reject the records of `ledger`, some of them
 * slowly. A confirmed acknowledgement is committed and stays so, no record exceeds the delivery
 * limit, and in the end each record was accepted or is in the dead-letter topic.
 */
export const shareGroup: Workload = {
  topics: ['ledger', 'dlq.ledger'],
  async prepare(admin) {
    const altered = await admin.incrementalAlterConfigs([
      { type: 'GROUP', name: 'queue', configs: GROUP_CONFIGS },
    ])
    altered.all()
  },
  start(clients) {
    const members = new Members(clients)
    for (const number of [1, 2, 3])
      clients.start(`share-member${number}`, (process) => members.run(process))
    return (contentsOf) => members.check(contentsOf('ledger'), contentsOf('dlq.ledger'))
  },
}

class Members {
  readonly #clients: Clients
  readonly #accepted = emptyContents('ledger')
  /** By partition and offset. */
  readonly #confirmed: boolean[][] = []

  constructor(clients: Clients) {
    this.#clients = clients
  }

  async run({ kafka, prng, pause, tolerate }: ClientProcess): Promise<void> {
    const { cluster } = this.#clients
    const consumer = kafka
      .shareConsumer({ groupId: 'queue', maxPollRecords: prng.pick([1, 3, 500]) })
      .subscribe('ledger')
    const released = new Set<string>()
    // The client also releases records that have waited too long for the handler.
    const handled = new Set<string>()
    consumer.onAcknowledged(({ partition, offsets, error }) => {
      const decided = offsets.filter((offset) => {
        const place = `${partition}:${offset}`
        return handled.delete(place) && !released.has(place)
      })
      if (error === undefined) this.#confirm(partition, decided)
    })
    const eachRecord = async (record: ShareRecord): Promise<void> => {
      const { partition, offset, deliveryCount } = record
      assert(
        deliveryCount <= DELIVERY_LIMIT,
        () => `delivered too often: ${offset} of ledger-${partition}, ${deliveryCount} times`,
      )
      if (!this.#clients.isCalm && prng.chance(0.2)) await pause(2000)
      const type =
        offset % 11 === 0
          ? 'release'
          : prng.pick<AcknowledgeType>(['accept', 'accept', 'accept', 'release', 'reject'])
      if (type === 'accept') this.#accepted[partition]?.set(offset, valueOf(record))
      if (type === 'release') released.add(`${partition}:${offset}`)
      handled.add(`${partition}:${offset}`)
      record[type]()
    }
    const isAtEnd = (): boolean =>
      this.#clients.isAtEnd('ledger', (partition) =>
        firstOpenOffset(committedShareStates(cluster)?.get(partition)),
      )
    const work = async (): Promise<void> => {
      while (!isAtEnd())
        await consumer
          .run({ eachRecord, concurrency: prng.between(1, 4), onError: tolerate })
          .catch(tolerate)
    }
    void work()
    while (!isAtEnd()) await pause()
  }

  check(ledger: Contents, deadLetters: Contents): void {
    for (const [partition, values] of ledger.entries()) {
      const dead = new Set(deadLetters[partition]?.values())
      for (const [offset, value] of values) {
        const isDone = this.#accepted[partition]?.get(offset) === value || dead.has(value)
        assert(
          isDone,
          () =>
            `queued record lost: ${offset} of ledger-${partition} was not accepted and has no dead letter`,
        )
      }
    }
  }

  #confirm(partition: number, offsets: readonly number[]): void {
    for (const offset of offsets) (this.#confirmed[partition] ??= [])[offset] = true
    const states = committedShareStates(this.#clients.cluster)
    if (states === undefined) return
    this.#confirmed.forEach((confirmed, index) => {
      const history = states.get(index)
      for (let offset = startOffsetOf(history); offset < confirmed.length; offset++) {
        const isKept = confirmed[offset] !== true || isDecided(history, offset)
        assert(
          isKept,
          () => `acknowledgement lost: the committed state lacks ${offset} of ledger-${index}`,
        )
      }
    })
  }
}
