// The bytes that a broker keeps for each producer, offset and group.
import type { BrokerNode } from '../../../tests/harness/nodes.ts'
import type { Measures } from '../session.ts'
import { liveBytes } from './live-bytes.ts'
import { repeat, StateClient } from './state-client.ts'
import type { Topic } from './state-client.ts'

/** Adds state, and notes the growth of memory for each of `count` items since the last `begin`. */
type Step = (name: string, count: number, add: () => Promise<void>) => Promise<void>

interface Round {
  readonly client: StateClient
  readonly wide: Topic
  readonly begin: () => void
  readonly step: Step
  /** Makes the names and ids of this round distinct. */
  readonly id: number
  /** Multiplies the numbers of producers and groups. */
  readonly scale: number
}

const IN_FLIGHT = 8
const first = ({ name, partitions }: Topic, count: number): Topic => ({
  name,
  partitions: partitions.slice(0, count),
})

export async function measureShapes(node: BrokerNode): Promise<Measures> {
  using client = new StateClient(node)
  await client.awaitCoordinators()
  const wide = await client.createTopic('orders', 1000)
  const measures: Measures = {}
  let [before, after] = [0, 0]
  const begin = (): void => void (before = after)
  const step: Step = async (name, count, add) => {
    await add()
    after = await liveBytes(node)
    measures[`bytes per ${name}`] = (after - before) / count
  }
  // Compiled code and buffers must exist before the first measurement.
  const small = await client.createTopic('warm-up', 100)
  const warmUp: Round = {
    client,
    wide: small,
    begin,
    step: (_, __, add) => add(),
    id: 1,
    scale: 0.1,
  }
  for (const add of [producers, offsets, groups]) await add(warmUp)
  await repeat(25, IN_FLIGHT, () => client.produce(wide, -1, -1))
  after = await liveBytes(node)
  for (const add of [producers, offsets, groups])
    await add({ client, wide, begin, step, id: 2, scale: 1 })
  return measures
}

async function producers({ client, wide, begin, step, id, scale }: Round): Promise<void> {
  const shapes = [
    [wide, 5, '1,000 partitions with 5'],
    [first(wide, 100), 1000 * scale, '100 partitions with 1,000'],
  ] as const
  for (const [topic, count, shape] of shapes) {
    const write = (sequence: number): Promise<void> =>
      repeat(count, IN_FLIGHT, (n) => client.produce(topic, id * 1e6 + count + n, sequence))
    const entries = count * topic.partitions.length
    begin()
    await step(`producer, ${shape}, one batch`, entries, () => write(0))
    await step(`producer, ${shape}, five batches`, entries, async () => {
      for (const sequence of [1, 2, 3, 4]) await write(sequence)
    })
  }
}

/** The bytes include those of the groups, which have no members. */
async function offsets({ client, wide, begin, step, id, scale }: Round): Promise<void> {
  const shapes = [
    [500, 100, 0],
    [500, 100, 20],
    [10, 4000, 0],
    [1, 10_000, 0],
  ] as const
  for (const [partitionCount, groupCount, metadataBytes] of shapes) {
    const topic = first(wide, partitionCount)
    const metadata = metadataBytes === 0 ? '' : `, ${metadataBytes} bytes of metadata`
    const shape = `${partitionCount} in a group${metadata}`
    const prefix = `app-${id}-${partitionCount}-${metadataBytes}`
    begin()
    await step(`offset, ${shape}`, groupCount * partitionCount, () =>
      repeat(groupCount * scale, IN_FLIGHT, (n) =>
        client.commit(`${prefix}-${n}`, topic, 1_000_000 + n, metadataBytes),
      ),
    )
  }
}

async function groups({ client, begin, step, id, scale }: Round): Promise<void> {
  const topic = await client.createTopic(`events-${id}`, 3)
  // So many that it matters little when Samsa's timeline drops half of its 4 MiB of events.
  const count = 20_000 * scale
  for (const type of ['classic', 'consumer']) {
    const join = (groupId: string): Promise<() => Promise<void>> =>
      type === 'classic' ? client.joinClassic(groupId, topic) : client.joinConsumer(groupId, topic)
    begin()
    await step(`${type} group with a member`, count, () =>
      repeat(count, IN_FLIGHT, (n) => join(`${type}-${id}-stable-${n}`)),
    )
    begin()
    await step(`${type} group that its member has left`, count, () =>
      repeat(count, IN_FLIGHT, async (n) => {
        const leave = await join(`${type}-${id}-empty-${n}`)
        await leave()
      }),
    )
  }
}
