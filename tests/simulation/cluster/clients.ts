import { Kafka } from '@samsa/client'
import type { Admin, ConsumerRecord } from '@samsa/client'
import { sleep } from '@samsa/ports'
import { simLogging } from '@samsa/sim'
import type { SimNode } from '@samsa/sim'
import { assert, AssertionFailure } from '@samsa/stdx'
import type { Prng } from '@samsa/stdx'
import type { FaultSchedule } from './fault-schedule.ts'
import type { Topic } from './topics.ts'
import type { WatchedCluster } from './watched-cluster.ts'

/** The values of a topic by partition and offset, in the order in which they were read. */
export type Contents = readonly Map<number, string>[]

/** Clients of one kind, with the checks of what they were promised. */
export interface Workload {
  readonly topics: readonly Topic[]
  /** Runs before the topics are created. */
  prepare?(admin: Admin): Promise<void>
  /**
   * Starts the clients. Returns the check for the end, which gets the topics as a new
   * `read_committed` consumer reads them.
   */
  start(clients: Clients): (contentsOf: (topic: Topic) => Contents) => void
}

/** What the program of a client gets in each of its processes. */
export interface ClientProcess {
  readonly kafka: Kafka
  readonly prng: Prng
  /** Waits for a while, but not beyond the moment before the next fault. */
  readonly pause: (maxMs?: number) => Promise<void>
  /** Takes an error that a fault may cause. A programming error ends the simulation. */
  readonly tolerate: (error: unknown) => undefined
}

/** Runs Samsa's own client on machines of the simulation. */
export class Clients {
  readonly cluster: WatchedCluster
  readonly prng: Prng
  /** The faults are over. Each program shows that it can work again, and ends. */
  isCalm = false
  /** The names of the programs that have not ended. */
  readonly running = new Set<string>()
  readonly #schedule: FaultSchedule

  constructor(schedule: FaultSchedule, prng: Prng) {
    this.cluster = schedule.cluster
    this.prng = prng
    this.#schedule = schedule
  }

  /** Starts a program that faults may pause, or kill and start again. */
  start(name: string, program: (process: ClientProcess) => Promise<void>): void {
    this.#schedule.clients.push(this.#machine(name, program))
  }

  /** Runs a program to its end. */
  async run(
    name: string,
    program: (process: ClientProcess) => Promise<void>,
    limitMs = 60_000,
  ): Promise<void> {
    this.#machine(name, program)
    assert(
      await this.cluster.simulation.until(() => !this.running.has(name), limitMs),
      `no recovery: the client ${name} does not end`,
    )
  }

  /** Whether the producers of a topic have ended, and these offsets by partition are at its end. */
  isAtEnd(topic: Topic, offsetOf: (partition: number) => number | undefined): boolean {
    const { cluster } = this
    if (!this.isCalm || this.running.values().some((name) => name.startsWith(`${topic}-producer`)))
      return false
    return cluster
      .partitions()
      .every(
        (state) =>
          state.topic !== topic ||
          (offsetOf(state.partition) ?? 0) === cluster.logOf(state.leader, state)?.logEndOffset,
      )
  }

  #machine(name: string, program: (process: ClientProcess) => Promise<void>): SimNode {
    const { simulation, plan, print } = this.cluster
    const prng = this.prng.fork()
    const machine = simulation.node(name, async (world) => {
      const kafka = new Kafka({
        world,
        bootstrapServers: plan.brokers.map((id) => `node${id}:9092`).join(),
        clientId: name,
        ...plan.credentialsOf?.(name),
        requestTimeoutMs: 1500,
        socketConnectionSetupTimeoutMs: 1000,
        metadataMaxAgeMs: 5000,
        logger: simLogging(print).logger(name),
      })
      const pause = (maxMs = 600): Promise<void> => {
        const untilFaultMs = this.#schedule.nextAtMs - simulation.nowMs - prng.between(1, 15)
        return sleep(
          world.clock,
          Math.min(prng.between(1, maxMs), untilFaultMs > 0 ? untilFaultMs : Infinity),
        )
      }
      const tolerate = (error: unknown): undefined => {
        if (
          error instanceof AssertionFailure ||
          error instanceof TypeError ||
          error instanceof RangeError
        )
          simulation.fail(error)
        print?.(`${name}: ${String(error)}`)
      }
      await program({ kafka, prng, pause, tolerate })
      this.running.delete(name)
      machine.kill()
    })
    this.running.add(name)
    machine.start()
    return machine
  }
}

export function valueOf({ value }: ConsumerRecord): string {
  return Buffer.from(value ?? []).toString()
}
