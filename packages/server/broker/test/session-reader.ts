import { apis, readBatches } from '@samsa/protocol'
import type { FetchRequest, FetchResponse, Input } from '@samsa/protocol'
import type { RpcClient } from '@samsa/wire'

export interface Position {
  readonly topic: string
  readonly partition: number
  fetchOffset: number
  currentLeaderEpoch: number
  partitionMaxBytes: number
}

/** A consumer's side of a fetch session. Its requests name only the positions that have changed. */
export class SessionReader {
  sessionId = 0
  readonly positions: Position[] = []
  readonly #rpc: RpcClient
  #sessionEpoch = 0
  readonly #changed = new Set<Position>()
  #forgotten: Position[] = []

  constructor(rpc: RpcClient) {
    this.#rpc = rpc
  }

  /** Adds a partition to the session, or changes it. */
  set(topic: string, partition: number, values: Partial<Position> = {}): void {
    let position = this.#find(topic, partition)
    if (position === undefined) {
      position = {
        topic,
        partition,
        fetchOffset: 0,
        currentLeaderEpoch: -1,
        partitionMaxBytes: 1e6,
      }
      this.positions.push(position)
    }
    this.#changed.add(Object.assign(position, values))
  }

  forget(topic: string, partition: number): void {
    const position = this.#find(topic, partition)
    if (position === undefined) return
    this.positions.splice(this.positions.indexOf(position), 1)
    this.#changed.delete(position)
    this.#forgotten.push(position)
  }

  /** The next fetch begins a new session. */
  reset(): void {
    this.#sessionEpoch = 0
  }

  /** Moves the positions behind the records of the response. */
  async fetch(options: Input<typeof FetchRequest>): Promise<FetchResponse> {
    const isFull = this.#sessionEpoch === 0
    const request = {
      ...options,
      sessionId: this.sessionId,
      sessionEpoch: this.#sessionEpoch,
      topics: Array.from(isFull ? this.positions : this.#changed, ({ topic, ...partition }) => ({
        topic,
        partitions: [partition],
      })),
      forgottenTopicsData: this.#forgotten
        .filter(({ topic, partition }) => !isFull && this.#find(topic, partition) === undefined)
        .map(({ topic, partition }) => ({ topic, partitions: [partition] })),
    }
    this.#changed.clear()
    this.#forgotten = []
    const response = await this.#rpc.request(apis.Fetch, 12, request)
    this.sessionId = response.sessionId
    this.#sessionEpoch = response.sessionId === 0 ? 0 : this.#sessionEpoch + 1
    for (const { topic, partitions } of response.responses)
      for (const { partitionIndex, records } of partitions)
        for (const batch of readBatches(records ?? new Uint8Array(0)))
          this.set(topic, partitionIndex, { fetchOffset: batch.lastOffset + 1 })
    return response
  }

  #find(topic: string, partition: number): Position | undefined {
    return this.positions.find((known) => known.topic === topic && known.partition === partition)
  }
}
