import { constants } from 'node:os'
import type { Clock } from '@samsa/ports'
import { apis, errorCodes } from '@samsa/protocol'
import type { Groups } from '../groups.ts'
import type { Replicas } from '../replicas.ts'
import type { TestNodes } from '../test-nodes.ts'
import type { Rpc } from '../rpc.ts'
import { checkName, checkOptions } from '../names.ts'
import { throwIfError } from '../rpc.ts'
import type { Fault } from './fault.ts'
import { RequestFaults } from './faults.ts'

interface FaultTargets {
  readonly nodes: TestNodes
  readonly groups: Groups
  readonly replicas: Replicas
  readonly rpc: Rpc
}

/** Keeps a broker apart from the other nodes until `heal` is called. */
export interface Isolation {
  /**
   * Lets the broker reach the other nodes again. {@link TestKafka.inSync} waits for its replicas.
   */
  heal(): void
  /** Calls {@link heal} at the end of a `using` block. */
  [Symbol.dispose](): void
}

/** Makes a disk fail until `heal` is called. */
export interface DiskFault {
  /** Lets writes succeed again. A broker that has stopped for the error still needs a restart. */
  heal(): void
  /** Calls {@link heal} at the end of a `using` block. */
  [Symbol.dispose](): void
}

/** Injects faults into requests, connections, groups, transactions and the disk. */
export class KafkaFaults<Topic extends string = string> extends RequestFaults<Topic> {
  readonly #nodes: TestNodes
  readonly #replicas: Replicas
  readonly #groups: Groups
  readonly #rpc: Rpc

  constructor(
    clock: Clock,
    { nodes, groups, replicas, rpc }: FaultTargets,
    listeners: readonly string[],
  ) {
    super(clock, listeners, (id) => void nodes.broker(id))
    this.#nodes = nodes
    this.#replicas = replicas
    this.#groups = groups
    this.#rpc = rpc
  }

  /** Closes the open connections of all running brokers, once. Clients can reconnect at once. */
  disconnectAll(): void {
    this.#rpc.close()
    for (const { run } of this.#nodes.brokers) run?.network.disconnectAll()
  }

  /**
   * Cuts a broker off from the controller and the other brokers. Clients still reach it, and it
   * still believes that it leads its partitions. The controller elects new leaders after
   * `broker.session.timeout.ms`, 9 seconds; `clock.advance` skips the wait.
   */
  isolate(broker: number): Isolation {
    const node = this.#nodes.broker(broker)
    this.#nodes.isolate(node)
    const heal = (): void => void (node.isIsolated = false)
    return { heal, [Symbol.dispose]: heal }
  }

  /**
   * Elects another in-sync replica as the leader of a partition. Resolves to the id of its broker.
   */
  async moveLeader(topic: Topic, partition = 0): Promise<number> {
    return await this.#replicas.moveLeader(topic, partition)
  }

  /**
   * All writes fail with ENOSPC. As in Kafka, the log directory goes offline with the first failed
   * write, and the node stops because it has no other directory. Call `heal()` and `restart()` to
   * start it again.
   */
  diskFull(options: { readonly broker?: number } = {}): DiskFault {
    return this.diskError('ENOSPC', options)
  }

  /**
   * All writes fail with this error code of the operating system, for example `EIO` or `EROFS`.
   * Without `broker` on all brokers.
   */
  diskError(code: string, options: { readonly broker?: number } = {}): DiskFault {
    checkName('error of the operating system', code, Object.keys(constants.errno))
    checkOptions('a disk fault', options, ['broker'])
    const brokers =
      options.broker === undefined ? this.#nodes.brokers : [this.#nodes.broker(options.broker)]
    for (const node of brokers) node.diskError = code
    const heal = (): void => {
      for (const node of brokers) node.diskError = undefined
    }
    return { heal, [Symbol.dispose]: heal }
  }

  /**
   * The next heartbeat of each current member returns an error, so that the member joins again.
   * Resolves to a fault that is done when this has happened for all members.
   */
  async rebalance(groupId: string): Promise<Fault> {
    const { type, members } = await this.#groups.describe(groupId)
    const waiting = new Set(members.map(({ memberId }) => memberId))
    if (waiting.size === 0)
      throw new Error(`Group ${groupId} has no members${await this.#groups.hint(groupId)}`)
    return this.fail(type === 'classic' ? 'Heartbeat' : 'ConsumerGroupHeartbeat', {
      error: type === 'classic' ? 'REBALANCE_IN_PROGRESS' : 'FENCED_MEMBER_EPOCH',
      next: waiting.size,
      groupId,
      when: ({ body }) => typeof body['memberId'] === 'string' && waiting.delete(body['memberId']),
    })
  }

  /**
   * Initializes another producer with the same transactional id. As in Kafka, the current producer
   * is fenced and its open transaction aborted.
   */
  async fenceProducer(transactionalId: string): Promise<void> {
    const init = apis.InitProducerId
    const errorCode = await this.#rpc.poll(
      async () => {
        const responses = await this.#rpc.requestAll(
          init,
          { transactionalId, transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 },
          { version: 5 },
        )
        return responses.find((response) => !CONCURRENT.has(response.errorCode))?.errorCode
      },
      10_000,
      () => `The producer of ${transactionalId} could not be fenced`,
    )
    throwIfError(errorCode, `The producer of ${transactionalId} could not be fenced`)
  }
}

/** Errors that are retried. */
const CONCURRENT: ReadonlySet<number> = new Set([
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.NOT_COORDINATOR,
  errorCodes.CONCURRENT_TRANSACTIONS,
])
