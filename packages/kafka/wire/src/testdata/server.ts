// A server connection whose peer, clock and handlers are the test.
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
  encodeRequestFrame,
  encodeResponseFrame,
} from '@samsa/protocol'
import type { Clock, Connection, Logger } from '@samsa/ports'
import { BufferPool } from '../buffer-pool.ts'
import { FairTurns } from '../fair-turns.ts'
import { requestHeaderVersionOf } from '../header-version.ts'
import { ReplyTurn } from '../reply-turn.ts'
import { MemoryBudget } from '../memory-budget.ts'
import { ServerConnection } from '../server-connection.ts'
import type { ServerRequest } from '../server-request.ts'
import { ANONYMOUS } from '../session.ts'
import { Traffic } from '../traffic.ts'

const silent: Logger = {
  name: 'test',
  enabled: () => false,
  trace() {},
  debug() {},
  info() {},
  warn() {},
  error() {},
}

/** A connection whose peer is the test. */
class Pipe implements Connection {
  readonly remoteHost = '10.0.0.2'
  readonly remotePort = 1
  readonly localHost = '10.0.0.1'
  readonly localPort = 9092
  pendingBytes = 0
  writes: Buffer[] = []
  lastWrites = 0
  accepts = true
  state: 'open' | 'ended' | 'destroyed' = 'open'
  isPaused = false

  write(chunks: readonly Uint8Array[], released?: () => void, isLast = false): boolean {
    if (isLast) this.lastWrites++
    this.writes.push(Buffer.concat(chunks))
    released?.()
    return this.accepts
  }
  pause(): void {
    this.isPaused = true
  }
  resume(): void {
    this.isPaused = false
  }
  end(): void {
    this.state = 'ended'
  }
  destroy(): void {
    this.state = 'destroyed'
  }
}

/** A clock that the test advances. `turn` runs one turn of the event loop. */
class LoopClock implements Clock {
  timeMs = 0
  #waiting: { readonly dueMs: number; readonly fire: () => void }[] = []

  nowMs(): number {
    return this.timeMs
  }
  monotonicMs(): number {
    return this.timeMs
  }
  after(delayMs: number, fire: () => void) {
    const timer = { dueMs: this.timeMs + delayMs, fire }
    this.#waiting.push(timer)
    return { cancel: () => void (this.#waiting = this.#waiting.filter((other) => other !== timer)) }
  }
  turn(): void {
    const due = this.#waiting.filter(({ dueMs }) => dueMs <= this.timeMs)
    this.#waiting = this.#waiting.filter(({ dueMs }) => dueMs > this.timeMs)
    for (const { fire } of due) fire()
  }
}

/** What the connections of a server share. */
export function shared(budgetBytes = 1 << 30) {
  const clock = new LoopClock()
  return { clock, turns: new FairTurns(clock), budget: new MemoryBudget(budgetBytes, clock) }
}

export function server({ clock, turns, budget } = shared()) {
  const pipe = new Pipe()
  const received: ServerRequest[] = []
  const turn = new ReplyTurn()
  const pool = new BufferPool()
  const traffic = new Traffic()
  const completed: {
    readonly request: ServerRequest
    readonly writeMs: number
    readonly sentMs: number
  }[] = []
  let respondsAtOnce = true
  let serveMs = 0
  let closings = 0
  const connection: ServerConnection = new ServerConnection(
    pipe,
    {
      connectionId: 'c',
      listenerName: 'PLAINTEXT',
      securityProtocol: 'PLAINTEXT',
      clientHost: pipe.remoteHost,
      principal: ANONYMOUS,
      clientSoftwareName: 'unknown',
      clientSoftwareVersion: 'unknown',
    },
    {
      pool,
      turn,
      turns,
      budget,
      maxRequestBytes: 1000,
      headerVersionOf: requestHeaderVersionOf,
      monotonicMs: () => clock.timeMs,
      logger: silent,
      traffic,
      receive(_connection, served) {
        received.push(served)
        clock.timeMs += serveMs
        if (respondsAtOnce) respond(served.correlationId)
      },
      completed: (sent, writeMs, sentMs) => completed.push({ request: sent, writeMs, sentMs }),
      closed: () => closings++,
    },
  )
  const respond = (correlationId: number): void =>
    connection.respond(encodeResponseFrame(ApiVersionsResponse, 0, correlationId, {}))
  return {
    pipe,
    received,
    completed,
    traffic,
    clock,
    connection,
    respond,
    /** How long each request takes. */
    takes: (ms: number) => (serveMs = ms),
    respondLater: () => (respondsAtOnce = false),
    get closings() {
      return closings
    },
    responded: () => pipe.writes.map((bytes) => correlationIds(bytes)),
  }
}

export function request(correlationId: number): Buffer {
  return Buffer.concat(
    encodeRequestFrame(ApiVersionsRequest, 0, { correlationId, clientId: 'me' }, {}),
  )
}

function correlationIds(bytes: Buffer): number[] {
  const ids: number[] = []
  for (let at = 0; at < bytes.byteLength; at += 4 + bytes.readInt32BE(at))
    ids.push(bytes.readInt32BE(at + 4))
  return ids
}
