import type { Timer, World } from '@samsa/ports'
import { apis, errorByCode } from '@samsa/protocol'
import type { FetchResponse, ListOffsetsResponse } from '@samsa/protocol'
import { ReplicaFetcher } from '@samsa/replication'
import type { FetcherRequest, FetcherSettings } from '@samsa/replication'
import { reasonOfFailure } from '@samsa/wire'
import { inTurns } from '../base/in-turns.ts'
import type { TurnContext } from '../base/in-turns.ts'
import { NodeConnections } from '../network/node-connections.ts'
import type { HostAndPort, NodeConnectionsOptions } from '../network/node-connections.ts'
import type { MirrorPartition } from './mirror-partition.ts'

export interface SourceConnectionOptions extends NodeConnectionsOptions {
  readonly turnContext: TurnContext & { readonly world: World }
  readonly address: HostAndPort
  readonly settings: FetcherSettings
  /** Called for a partition that is no longer fetched, until it is followed again. */
  readonly onLost: (mirror: MirrorPartition) => void
}

/** A partition as the source's metadata has it. */
export interface SourcePartition {
  /** The topic id, or the name if the source has none. */
  readonly topicKey: string
  readonly leaderEpoch: number
}

/** Later versions have topic ids in place of names. */
const LAST_FETCH_BY_NAME = 12
const CONSUMER = { replicaId: -1, isolationLevel: 0 }

/**
 * Fetches mirror partitions from one broker of the source, as a consumer: the sockets and timers of
 * a `ReplicaFetcher`. It gives up a partition after any error, so that its logs are compared again.
 */
export class SourceConnection {
  readonly #options: SourceConnectionOptions
  readonly #fetcher: ReplicaFetcher
  readonly #connections: NodeConnections
  readonly #followed = new Map<object, { mirror: MirrorPartition; source: SourcePartition }>()
  /** For the responses of versions without topic ids. */
  readonly #topicKeys = new Map<string, string>()
  #lacksTopicIds = false
  #isBusy = false
  #isClosed = false
  #timer: Timer | undefined

  constructor(options: SourceConnectionOptions) {
    this.#options = options
    this.#fetcher = new ReplicaFetcher(options.settings)
    this.#connections = new NodeConnections({ ...options, reusesMemory: true })
  }

  get size(): number {
    return this.#followed.size
  }

  isFollowing({ log }: MirrorPartition, { topicKey, leaderEpoch }: SourcePartition): boolean {
    const known = this.#followed.get(log)?.source
    return known?.topicKey === topicKey && known.leaderEpoch === leaderEpoch
  }

  follow(mirror: MirrorPartition, source: SourcePartition): void {
    const { topic, index } = mirror.partition
    const { topicKey, leaderEpoch } = source
    const { log } = mirror
    this.#followed.set(log, { mirror, source })
    this.#topicKeys.set(topic, topicKey)
    this.#lacksTopicIds ||= topicKey === topic
    log.rewind()
    const isThrottled = (): boolean => mirror.mustWait
    this.#fetcher.follow({ topic, topicId: topicKey, index, leaderEpoch, log, isThrottled })
    this.#goOnAfter(0)
  }

  unfollow({ log, partition }: MirrorPartition): void {
    const followed = this.#followed.get(log)
    if (followed !== undefined) this.#fetcher.unfollow(followed.source.topicKey, partition.index)
    this.#followed.delete(log)
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    this.#connections.close()
  }

  #goOnAfter(delayMs: number): void {
    if (this.#isBusy || this.#isClosed) return
    this.#timer?.cancel()
    this.#timer = this.#options.turnContext.world.clock.after(delayMs, () => this.#goOn())
  }

  #goOn(): void {
    if (this.#isBusy || this.#isClosed) return
    const nowMs = this.#options.turnContext.world.clock.monotonicMs()
    const next = this.#fetcher.next(nowMs)
    if (typeof next === 'number') this.#goOnAfter(next - nowMs)
    else if (next !== undefined) this.#send(next)
  }

  #send({ api, body }: FetcherRequest): void {
    const { address, turnContext } = this.#options
    this.#isBusy = true
    if (api === 'ListOffsets') {
      this.#connections.send(
        address,
        apis.ListOffsets,
        { ...CONSUMER, ...body },
        (response, error) =>
          response === undefined ? this.#failed(error) : this.#listed(response),
      )
      return
    }
    const versioned = this.#lacksTopicIds
      ? { ...apis.Fetch, atMost: LAST_FETCH_BY_NAME }
      : apis.Fetch
    this.#connections.send(address, versioned, { ...CONSUMER, ...body }, (response, error) => {
      if (response === undefined) return this.#failed(error)
      turnContext.turn.run(() => inTurns(turnContext, this.#take(response), () => this.#done()))
    })
  }

  *#take(response: FetchResponse): Generator<void, void> {
    const { clock } = this.#options.turnContext.world
    const responses = response.responses.map((topic) => ({
      ...topic,
      topicId: this.#topicKeys.get(topic.topic) ?? topic.topicId,
    }))
    const results = this.#fetcher.fetched(
      { ...response, responses },
      clock.monotonicMs(),
      clock.nowMs(),
    )
    for (const { partition, outcome, errorCode } of results) {
      const mirror = this.#followed.get(partition.log)?.mirror
      if (mirror === undefined) continue
      if (outcome === 'fetched') mirror.sourceProblem = undefined
      else if (outcome !== 'outOfRange') this.#lose(mirror, rejection(errorCode))
      yield
    }
  }

  #listed(response: ListOffsetsResponse): void {
    this.#fetcher.listed(response, this.#options.turnContext.world.clock.monotonicMs())
    // A mirror that is longer than its source would fetch again at once, with the same result.
    for (const { mirror } of this.#followed.values()) {
      const { history, sourceEndOffset = Infinity, logEndOffset } = mirror.log
      if (history === 'diverged' && sourceEndOffset < logEndOffset) this.#lose(mirror, undefined)
    }
    this.#done()
  }

  #failed(error: unknown): void {
    if (this.#isClosed) return
    const { address, turnContext } = this.#options
    const problem = `No response from ${address.host}:${address.port}: ${reasonOfFailure(error)}.`
    this.#fetcher.failed(turnContext.world.clock.monotonicMs())
    for (const { mirror } of this.#followed.values()) this.#lose(mirror, problem)
    this.#done()
  }

  #lose(mirror: MirrorPartition, problem: string | undefined): void {
    mirror.sourceProblem = problem
    this.unfollow(mirror)
    this.#options.onLost(mirror)
  }

  #done(): void {
    this.#isBusy = false
    this.#goOn()
  }
}

/** Undefined for 0: then the mirror's log has the problem. */
export function rejection(errorCode: number): string | undefined {
  return errorCode === 0 ? undefined : `The source responds with ${errorByCode(errorCode).name}.`
}
