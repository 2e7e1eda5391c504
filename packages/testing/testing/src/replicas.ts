import { apis } from '@samsa/protocol'
import type { WaitOptions } from './groups.ts'
import { checkOptions } from './names.ts'
import type { Rpc } from './rpc.ts'
import type { TestNodes } from './test-nodes.ts'
import { throwIfError } from './rpc.ts'
import type { Topics } from './topics.ts'

const WAIT_MS = 10_000
const PREFERRED = 0

/** Waits for the replicas of a cluster, and moves their leaders. */
export class Replicas {
  readonly #rpc: Rpc
  readonly #topics: Topics
  readonly #nodes: TestNodes

  constructor(rpc: Rpc, topics: Topics, nodes: TestNodes) {
    this.#rpc = rpc
    this.#topics = topics
    this.#nodes = nodes
  }

  async inSync(options: WaitOptions): Promise<void> {
    checkOptions('inSync', options, ['timeoutMs'])
    let behind: string[] = []
    const look = async (): Promise<true | undefined> => {
      const { topics } = await this.#rpc.request(apis.Metadata, { topics: null })
      behind = topics.flatMap(({ name, partitions }) =>
        partitions.flatMap(({ partitionIndex, replicaNodes, isrNodes }) =>
          this.#nodes.connected
            .filter(({ id }) => replicaNodes.includes(id) && !isrNodes.includes(id))
            .map(({ id }) => `${name}-${partitionIndex} on broker ${id}`),
        ),
      )
      return behind.length === 0 || undefined
    }
    await this.#rpc.poll(
      look,
      options.timeoutMs ?? WAIT_MS,
      () => `These replicas are not in sync: ${behind.join(', ')}`,
    )
    await this.#nodes.settled()
  }

  /** Makes another in-sync replica the preferred leader, and elects it. */
  async moveLeader(topic: string, partition: number): Promise<number> {
    const { leader, replicas, isr } = await this.#topics.partition(topic, partition)
    const next = replicas.findLast((id) => id !== leader && isr.includes(id))
    const problem = `The leader of ${topic}-${partition} cannot be moved`
    if (next === undefined) throw new Error(`${problem}: it has no other in-sync replica`)
    const reordered = await this.#rpc.request(apis.AlterPartitionReassignments, {
      topics: [
        {
          name: topic,
          partitions: [
            {
              partitionIndex: partition,
              replicas: [next, ...replicas.filter((id) => id !== next)],
            },
          ],
        },
      ],
    })
    throwIfError(reordered.responses[0]?.partitions[0]?.errorCode ?? reordered.errorCode, problem)
    await this.#rpc.request(apis.ElectLeaders, {
      electionType: PREFERRED,
      topicPartitions: [{ topic, partitions: [partition] }],
    })
    await this.#rpc.poll(
      async () => (await this.#topics.partition(topic, partition)).leader === next || undefined,
      WAIT_MS,
      () => problem,
    )
    await this.#nodes.settled()
    return next
  }
}
