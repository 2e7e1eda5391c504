import type { Clock } from '@samsa/ports'
import { formatBytes } from '@samsa/stdx'
import type { HeapGuard } from '../base/heap-guard.ts'

/** What a partition needs in the heap of every node, and in addition on each of its brokers. */
const PARTITION_BYTES = 1024
const REPLICA_BYTES = 7 * 1024
/** Until then a heartbeat may not yet include the partitions that were admitted. */
const RESERVED_MS = 10_000
/** A broker that has not reported for this long has stopped. */
const REPORT_MS = 15_000

interface Room {
  readonly bytes: number
  readonly reportedMs: number
}

/** Admitted partitions: their number, and that of the replicas on each broker. */
interface Reservation {
  readonly untilMs: number
  partitions: number
  readonly replicas: Map<number, number>
}

/**
 * The room in the heaps of the brokers and of this controller. Every node must load a new
 * partition, so it is admitted only if all have room for it.
 */
export class HeapRooms {
  readonly #nodeId: number
  readonly #clock: Clock
  readonly #own: HeapGuard
  readonly #rooms = new Map<number, Room>()
  /** One for each second, the oldest first. */
  #reservations: Reservation[] = []

  constructor(nodeId: number, clock: Clock, own: HeapGuard) {
    this.#nodeId = nodeId
    this.#clock = clock
    this.#own = own
  }

  /** Takes the room from a heartbeat. It is negative if the broker reports none. */
  report(brokerId: number, bytes: number): void {
    if (bytes < 0) this.#rooms.delete(brokerId)
    else this.#rooms.set(brokerId, { bytes, reportedMs: this.#clock.monotonicMs() })
  }

  fullBrokerIds(): number[] {
    return [...this.#reported()].filter(([, bytes]) => bytes === 0).map(([id]) => id)
  }

  /**
   * Reserves the memory for partitions with these replicas. If a node lacks it, reserves nothing
   * and returns a message for the client.
   */
  reserve(placements: readonly (readonly number[])[]): string | undefined {
    const nowMs = this.#clock.monotonicMs()
    const wanted = addTo({ untilMs: 0, partitions: 0, replicas: new Map() }, placements)
    this.#reservations = this.#reservations.filter(({ untilMs }) => untilMs > nowMs)
    for (const [id, bytes] of this.#reported().set(this.#nodeId, this.#own.roomBytes())) {
      const roomBytes = this.#reservations.reduce((left, one) => left - bytesOn(id, one), bytes)
      if (bytesOn(id, wanted) <= roomBytes) continue
      this.#own.count('partitions')
      return (
        `The heap of node ${id} is too full: the new partitions need about ` +
        `${formatBytes(bytesOn(id, wanted))} there, and it has room for ` +
        `${formatBytes(Math.max(0, roomBytes))}. Delete topics, or give the node more memory.`
      )
    }
    const untilMs = Math.ceil(nowMs / 1000) * 1000 + RESERVED_MS
    const last = this.#reservations.at(-1)
    if (last?.untilMs === untilMs) addTo(last, placements)
    else this.#reservations.push({ ...wanted, untilMs })
    return undefined
  }

  #reported(): Map<number, number> {
    const oldestMs = this.#clock.monotonicMs() - REPORT_MS
    for (const [id, { reportedMs }] of this.#rooms)
      if (reportedMs < oldestMs) this.#rooms.delete(id)
    return new Map(Array.from(this.#rooms, ([id, { bytes }]) => [id, bytes]))
  }
}

function addTo(reservation: Reservation, placements: readonly (readonly number[])[]): Reservation {
  const { replicas } = reservation
  reservation.partitions += placements.length
  for (const id of placements.flat()) replicas.set(id, (replicas.get(id) ?? 0) + 1)
  return reservation
}

function bytesOn(nodeId: number, { partitions, replicas }: Reservation): number {
  return partitions * PARTITION_BYTES + (replicas.get(nodeId) ?? 0) * REPLICA_BYTES
}
