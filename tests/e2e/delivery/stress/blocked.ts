// The column "blocked event loop", in a child process. All its cells share one block.
import { setTimeout as sleep } from 'node:timers/promises'
import { inspect } from 'node:util'
import { Kafka } from '@samsa/client'
import { clientConfig } from '../connection.ts'
import type { Connection } from '../connection.ts'
import { BATCH } from '../consumers.ts'
import { listMembers } from '../members.ts'
import { CRITICAL } from '../programs.ts'
import type { ConsumerName, ProducerName } from '../table.ts'
import { blockFor, numberIn, range, WAIT_MS, without } from '../values.ts'
import { startConsuming } from './consumption.ts'
import { createMeeting } from './meeting.ts'
import { recordSends } from './sends.ts'
import type { Sends } from './sends.ts'
import type { Cell } from './table.ts'

/** Longer than a session (45 s), and shorter than the `rebalanceTimeout` of kafkajs (60 s). */
const BLOCK_MS = 50_000

export interface Plan extends Connection {
  /** The number of members in each group. */
  readonly groupSize: number
  readonly producing: Cell<ProducerName>[]
  readonly consuming: Cell<ConsumerName>[]
}

interface Handled {
  readonly numbers: number[]
  /** The members of the group before and after the block. */
  readonly members: string[][]
  failure?: string
}

/** Returns what each program has seen, by its topic. */
export async function runBlocked({ groupSize, producing, consuming, ...connection }: Plan) {
  await using kafka = new Kafka(clientConfig(connection))
  const [admin, feed] = [kafka.admin(), kafka.producer()]
  const sent: Record<string, Sends> = {}
  const handled: Record<string, Handled> = {}
  const startTogether = createMeeting(() => {})
  const takePart = createMeeting(() => blockFor(BLOCK_MS))

  async function produce(cell: Cell<ProducerName>): Promise<void> {
    using block = takePart()
    sent[cell.topic] = await recordSends(cell, connection, async (sendNext) => {
      await sendNext()
      let isOver = false
      void block.arrive().then(() => (isOver = true))
      // So that the block meets a send on its way.
      while (!isOver) await Promise.all([sendNext(), sleep(100)])
      await sendNext()
    })
  }

  async function consume(cell: Cell<ConsumerName>): Promise<void> {
    const { name, topic } = cell
    const seen: Handled = (handled[topic] = { numbers: [], members: [] })
    using start = startTogether()
    using block = takePart()
    try {
      const handle = async (value: unknown): Promise<void> => {
        if (numberIn(value) === CRITICAL) await block.arrive()
        seen.numbers.push(numberIn(value))
      }
      const job = { ...connection, topic, handle }
      await using program = await startConsuming(name, job)
      await using second = groupSize === 2 ? await startConsuming(name, job) : undefined
      await second?.until(
        'each member has a partition',
        async () => {
          const group = (await admin.describeConsumerGroups([topic])).get(topic)
          if (group === undefined || group instanceof Error) return false
          return group.members.filter(({ assignment }) => assignment.length === 1).length === 2
        },
        2 * WAIT_MS,
      )
      const deliver = async (numbers: number[]): Promise<void> => {
        await feed.sendBatch(
          topic,
          numbers.map((number) => ({ partition: 0, value: String(number) })),
        )
        await program.until(
          `it has handled ${numbers.join()}`,
          () => without(numbers, seen.numbers).length === 0,
          BLOCK_MS + WAIT_MS,
        )
      }
      await deliver(range(BATCH))
      seen.members.push(await listMembers(admin, cell))
      // A handler that waited for the start of the others would take longer than planned.
      await start.arrive()
      await deliver(range(BATCH, BATCH))
      await deliver(range(BATCH, 2 * BATCH))
      seen.members.push(await listMembers(admin, cell))
    } catch (error) {
      seen.failure = inspect(error)
    }
  }

  await Promise.all([...producing.map(produce), ...consuming.map(consume)])
  return { sent, handled }
}
