// Runs the program of a cell up to the critical moment of its column, in the test's process or in a
// child.
import { setTimeout as sleep } from 'node:timers/promises'
import { inspect } from 'node:util'
import { ConsumerStateError } from '@samsa/client'
import type { Connection } from './connection.ts'
import { BATCH, consumers } from './consumers.ts'
import { producers } from './producers.ts'
import type { Send } from './producers.ts'
import type { Cell, ConsumerName, ProducerName } from './table.ts'

/** The critical moment comes at this record: in the middle of a consumer's second batch. */
export const CRITICAL = BATCH + 4
/** A backlog is one fetch, which takes longer than a member may stay silent. */
export const BACKLOG = { records: 60, recordMs: 100, patienceMs: 4000 }
const FAILURE = 'the planned failure'
/** How long the critical record goes on after `close` was called. */
const REST_MS = 300

export interface Host extends Connection {
  /** A send has begun, or a send or a handler has finished. */
  readonly report: (topic: string, event: 'begun' | 'finished', value: number) => void
}

export interface Program {
  /** Resolves at the critical moment. */
  readonly critical: Promise<unknown>
  close(): Promise<void>
}

export function startProducer(
  { name, column, topic }: Cell<ProducerName, unknown>,
  { report, ...connection }: Host,
): Program {
  const critical = Promise.withResolvers<void>()
  const closing = Promise.withResolvers<void>()
  const work = async (send: Send): Promise<void> => {
    let count = 0
    const sendNext = async (): Promise<void> => {
      const value = count++
      report(topic, 'begun', value)
      await send(value)
      report(topic, 'finished', value)
    }
    const sendMany = (length: number): Promise<void>[] => Array.from({ length }, sendNext)
    if (column === 'close at once') return void Promise.allSettled(sendMany(CRITICAL))
    for (let sent = 0; sent < CRITICAL; sent++) await sendNext()
    if (column === 'throw') throw new Error(FAILURE)
    if (column === 'backlog') await Promise.all(sendMany(CRITICAL))
    if (column !== 'SIGTERM' && column !== 'kill -9') return
    critical.resolve()
    await closing.promise
    void Promise.allSettled(sendMany(CRITICAL))
    if (column === 'kill -9') await new Promise(() => {})
  }
  const ended = producers[name]({ ...connection, topic, work }).catch(allowPlanned)
  return {
    critical: Promise.race([critical.promise, ended]),
    async close() {
      closing.resolve()
      await ended
    },
  }
}

/** In the columns that interrupt a handler, the critical record lasts until `resume`. */
export async function startConsumer(
  { name, column, topic }: Cell<ConsumerName, unknown>,
  host: Host,
): Promise<Program & { resume(): void }> {
  const critical = Promise.withResolvers<void>()
  const resumed = Promise.withResolvers<void>()
  const isInterrupted = ['close at once', 'SIGTERM', 'kill -9', 'rebalance'].includes(column)
  const maxRecords = column === 'break' ? CRITICAL : undefined
  let count = 0
  let isClosing = false
  let isClosed = false
  const handle = async (value: unknown): Promise<void> => {
    if (++count === CRITICAL) {
      critical.resolve()
      if (column === 'throw') throw new Error(FAILURE)
      if (isInterrupted) await resumed.promise
    }
    if (column === 'backlog' || column === 'rebalance') await sleep(BACKLOG.recordMs)
    // A process exits after `close`, so later work does not count.
    if (!isClosed) host.report(topic, 'finished', Number(String(value)))
  }
  const running = await consumers[name]({
    ...host,
    topic,
    tuning: {
      patienceMs: column === 'backlog' ? BACKLOG.patienceMs : 60_000,
      // Elsewhere a timer would hide a missing commit.
      commitIntervalMs: column === 'kill -9' || column === 'backlog' ? 100 : 30_000,
    },
    maxRecords,
    isOver: () => count >= (maxRecords ?? Infinity),
    handle,
  })
  const ended = running.ended?.catch((error: unknown) => {
    // The next poll of a closed consumer fails.
    if (!isClosing || !(error instanceof ConsumerStateError)) allowPlanned(error)
  })
  const endsItself = column === 'break' || column === 'throw'
  return {
    critical:
      ended === undefined
        ? critical.promise
        : endsItself
          ? ended
          : Promise.race([critical.promise, ended]),
    resume: resumed.resolve,
    async close() {
      // A loop's body is not awaited, so it must still be at work when `close` has committed.
      if (!/loop|poll/.test(name)) setTimeout(resumed.resolve, REST_MS)
      isClosing = true
      await running.close()
      isClosed = true
    },
  }
}

function allowPlanned(error: unknown): void {
  if (!inspect(error).includes(FAILURE)) throw error
}
