import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  buildBatch,
  decodeMessage,
  encodeMessage,
  errorCodes,
  FetchResponse,
} from '@samsa/protocol'
import type { Input } from '@samsa/protocol'
import { ReplicatedPartition } from '../test/replicated-partition.ts'
import type { EpochEnd } from './diverging-epoch.ts'
import { ReplicaFetcher } from './replica-fetcher.ts'
import type { FetcherRequest } from './replica-fetcher.ts'

const VERSION = 17
const BACKOFF_MS = 1000
const TOPIC_IDS = { a: 'AAAAAAAAAAAAAAAAAAAAAg', b: 'AAAAAAAAAAAAAAAAAAAAAw' } as const
type Topic = keyof typeof TOPIC_IDS
type Responses = Readonly<
  Record<
    string,
    {
      readonly errorCode?: number
      readonly records?: Uint8Array
      readonly divergingEpoch?: EpochEnd
      readonly logStartOffset?: number
    }
  >
>

/** Partitions `a-0`, `a-1`, `b-0` of one leader. */
function createFetcher(...names: readonly string[]): ReplicaFetcher {
  const fetcher = new ReplicaFetcher({
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 1e7,
    partitionMaxBytes: 1e6,
    backoffMs: BACKOFF_MS,
  })
  for (const name of names) follow(fetcher, name)
  return fetcher
}

function placeOf(name: string): {
  readonly topic: Topic
  readonly topicId: string
  readonly index: number
} {
  const topic = name.startsWith('a') ? 'a' : 'b'
  return { topic, topicId: TOPIC_IDS[topic], index: Number(name.slice(2)) }
}

function follow(fetcher: ReplicaFetcher, name: string, leaderEpoch = 0): void {
  fetcher.follow({
    ...placeOf(name),
    leaderEpoch,
    log: new ReplicatedPartition([1]).replica(1).log,
  })
}

/** `full: a-0@0 b-0@2`, `session 7/1: a-0@3 forgets b-0`, or a time. */
function shown(request: FetcherRequest | number | undefined): string {
  if (typeof request !== 'object') return String(request)
  if (request.api === 'ListOffsets') return 'ListOffsets'
  const { sessionId, sessionEpoch, topics = [], forgottenTopicsData = [] } = request.body
  const named = topics.flatMap(({ topic, partitions = [] }) =>
    partitions.map((partition) => ` ${topic}-${partition.partition}@${partition.fetchOffset}`),
  )
  const forgotten = forgottenTopicsData.flatMap(({ topic, partitions = [] }) =>
    partitions.map((partition) => ` forgets ${topic}-${partition}`),
  )
  return `${sessionEpoch === 0 ? 'full' : `session ${sessionId}/${sessionEpoch}`}:${named.join('')}${forgotten.join('')}`
}

/** Gives the fetcher a response of session 7. */
function respond(
  fetcher: ReplicaFetcher,
  nowMs: number,
  results: Responses,
  whole: Input<typeof FetchResponse> = {},
): string[] {
  const responses = Object.entries(results).map(([name, partition]) => {
    const { topicId, index } = placeOf(name)
    const responded = {
      partitionIndex: index,
      highWatermark: 0,
      logStartOffset: 0,
      records: new Uint8Array(0),
      ...partition,
    }
    return { topicId, partitions: [responded] }
  })
  const bytes = Buffer.concat(
    encodeMessage(FetchResponse, VERSION, { sessionId: 7, responses, ...whole }),
  )
  const response = decodeMessage(FetchResponse, VERSION, bytes)
  return [...fetcher.fetched(response, nowMs, nowMs)].map(
    ({ partition, outcome }) => `${partition.topic}-${partition.index} ${outcome}`,
  )
}

const record = buildBatch({}, [{ timestamp: 0, key: null, value: new Uint8Array(1) }])

test('fetches wait for room in a full queue, and if that stalls go on without its directory', () => {
  const fetcher = createFetcher('b-0')
  const queue = { isFull: false, isStalled: false, isSlow: false }
  for (const name of ['a-0', 'a-1']) {
    const { log } = new ReplicatedPartition([1]).replica(1)
    Object.defineProperty(log, 'queue', { value: queue })
    fetcher.follow({ ...placeOf(name), leaderEpoch: 0, log })
  }
  fetcher.next(0)
  respond(fetcher, 0, { 'a-0': { records: record }, 'a-1': {}, 'b-0': { records: record } })
  queue.isFull = true
  assert.equal(shown(fetcher.next(0)), '1')
  queue.isStalled = true
  assert.equal(shown(fetcher.next(1)), 'session 7/1: b-0@1 forgets a-0 forgets a-1')
})

test('a fetch of a session names only partitions that changed', () => {
  const fetcher = createFetcher('a-0', 'a-1', 'b-0')
  assert.equal(shown(fetcher.next(0)), 'full: a-0@0 a-1@0 b-0@0')
  respond(fetcher, 0, { 'a-0': {}, 'a-1': { records: record }, 'b-0': {} })
  assert.equal(shown(fetcher.next(0)), 'session 7/1: a-1@1')
  respond(fetcher, 0, {})
  fetcher.unfollow(TOPIC_IDS.b, 0)
  follow(fetcher, 'b-1')
  assert.equal(shown(fetcher.next(0)), 'session 7/2: b-1@0 forgets b-0')
})

test('in a full fetch the partitions that have just had records come last, whatever their topic', () => {
  const fetcher = createFetcher('a-0', 'a-1', 'b-0')
  fetcher.next(0)
  respond(fetcher, 0, { 'a-0': { records: record } })
  fetcher.abandoned()
  assert.equal(shown(fetcher.next(0)), 'full: a-1@0 b-0@0 a-0@1')
})

test('a partition with an error pauses outside of the session', () => {
  const fetcher = createFetcher('a-0', 'b-0')
  fetcher.next(0)
  assert.deepEqual(
    respond(fetcher, 0, { 'a-0': {}, 'b-0': { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER } }),
    ['a-0 fetched', 'b-0 retry'],
  )
  assert.equal(shown(fetcher.next(0)), 'session 7/1: forgets b-0')
  respond(fetcher, 0, {})
  assert.equal(shown(fetcher.next(BACKOFF_MS)), 'session 7/2: b-0@0')
})

test('a fetcher without fetchable partitions returns the time of the next one', () => {
  const fetcher = createFetcher('a-0')
  fetcher.next(0)
  respond(
    fetcher,
    5000,
    { 'a-0': { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER } },
    { sessionId: 0 },
  )
  assert.equal(fetcher.next(5010), 5000 + BACKOFF_MS)
  fetcher.unfollow(TOPIC_IDS.a, 0)
  assert.equal(fetcher.next(5010), undefined)
})

test('the back-off of a new partition starts short and doubles up to the configured one', () => {
  const fetcher = createFetcher('a-0')
  const attemptsMs: number[] = []
  for (let nowMs = 0; nowMs < 4000; nowMs = Number(fetcher.next(nowMs))) {
    attemptsMs.push(nowMs)
    fetcher.next(nowMs)
    respond(
      fetcher,
      nowMs,
      { 'a-0': { errorCode: errorCodes.UNKNOWN_LEADER_EPOCH } },
      { sessionId: 0 },
    )
  }
  assert.deepEqual(attemptsMs, [0, 10, 20, 40, 80, 160, 320, 640, 1280, 2280, 3280])
})

test('a partition that is followed again does not take the response to an earlier fetch', () => {
  const fetcher = createFetcher('a-0')
  fetcher.next(0)
  follow(fetcher, 'a-0', 1)
  assert.deepEqual(respond(fetcher, 0, { 'a-0': { records: record } }), [])
  assert.equal(shown(fetcher.next(0)), 'full: a-0@0')
})

test('a session that the leader has lost is replaced by a full fetch at once; other failures pause', () => {
  const fetcher = createFetcher('a-0')
  fetcher.next(0)
  respond(fetcher, 0, { 'a-0': {} })
  fetcher.next(0)
  respond(fetcher, 0, {}, { errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND })
  assert.equal(shown(fetcher.next(0)), 'full: a-0@0')
  fetcher.failed(0)
  assert.equal(fetcher.next(0), BACKOFF_MS)
  assert.equal(shown(fetcher.next(BACKOFF_MS)), 'full: a-0@0')
})

test('a fenced partition is left until the metadata changes', () => {
  const fetcher = createFetcher('a-0')
  fetcher.next(0)
  assert.deepEqual(respond(fetcher, 0, { 'a-0': { errorCode: errorCodes.FENCED_LEADER_EPOCH } }), [
    'a-0 failed',
  ])
  assert.equal(fetcher.size, 0)
})

test('a follower awaits a flush only if flush.messages requires one', () => {
  for (const flushMessages of [1, 100]) {
    const fetcher = createFetcher()
    const { log } = new ReplicatedPartition([1]).replica(1)
    log.updateConfig({ ...log.config, flushMessages })
    fetcher.follow({ ...placeOf('a-0'), leaderEpoch: 0, log })
    fetcher.next(0)
    const responses = [
      { topicId: TOPIC_IDS.a, partitions: [{ partitionIndex: 0, records: record }] },
    ]
    const response = decodeMessage(
      FetchResponse,
      VERSION,
      Buffer.concat(encodeMessage(FetchResponse, VERSION, { responses })),
    )
    const [news] = fetcher.fetched(response, 0, 0)
    assert.equal(news?.partition.awaitsFlush, flushMessages === 1)
  }
})

test('a truncation begins a new session, so that the leader returns its high watermark again', () => {
  const fetcher = createFetcher('a-0')
  fetcher.next(0)
  assert.deepEqual(respond(fetcher, 0, { 'a-0': { divergingEpoch: { epoch: 0, endOffset: 0 } } }), [
    'a-0 truncated',
  ])
  assert.equal(shown(fetcher.next(0)), 'full: a-0@0')
})

test('a follower whose records the leader has all deleted takes a batch that overlaps them', () => {
  const overlapping = buildBatch(
    {},
    [0, 1, 2].map((timestamp) => ({ timestamp, key: null, value: null })),
  )
  for (const [logStartOffset, outcome] of ['failed', 'fetched'].entries()) {
    const fetcher = createFetcher('a-0')
    fetcher.next(0)
    respond(fetcher, 0, { 'a-0': { records: record } })
    fetcher.next(0)
    assert.deepEqual(respond(fetcher, 0, { 'a-0': { records: overlapping, logStartOffset } }), [
      `a-0 ${outcome}`,
    ])
  }
})
