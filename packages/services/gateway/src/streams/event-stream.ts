// Server-sent events (HTML Living Standard, section 9.2).
import type { Duplex } from 'node:stream'
import type { HttpError } from '@samsa/http'
import { Wakeup } from '@samsa/ports'
import type { Context } from '../context.ts'
import { toHttpError } from '../errors.ts'
import type { Encoding, StreamEvent } from './shared-writes.ts'
import type { Subscription } from './subscription.ts'

/** `X-Accel-Buffering` stops nginx from collecting the events. */
export const STREAM_HEADERS = [
  'Content-Type',
  'text/event-stream',
  'X-Accel-Buffering',
  'no',
  'Connection',
  'close',
]
const RETRY = 'retry: 1000\n'
/**
 * EventSource connects again after every end of a stream. With this id it is rejected, and gives
 * up.
 */
export const ENDED_ID = 'ended'
/**
 * The topic is deleted, and a new one would have other records at the position; or the next batch
 * cannot be read.
 */
const FINAL_STATUSES = [404, 422]
const ENCODING: Encoding = {
  key: 'event-stream',
  encode: (events) => Buffer.from(events.map(printEvent).join('')),
}

/** EventSource has its own event with the name `error`. */
export function failureEvent(failure: HttpError): string {
  return `${RETRY}event: failure\ndata: ${JSON.stringify(failure.fields)}\n\n`
}

/**
 * The body of the response. The server asks for the next part when the client has taken the last.
 */
export async function* eventStream(
  context: Context,
  subscription: Subscription,
  socket: Duplex,
): AsyncGenerator<string | Buffer> {
  const stalled = (): void => {
    if (!socket.destroyed) context.totals.stalled++
    socket.destroy()
  }
  socket.once('close', () => subscription.close())
  try {
    for await (const part of parts(context, subscription, stalled)) {
      const timer = context.clock.after(context.settings.stallTimeoutMs, stalled)
      try {
        yield part
      } finally {
        timer.cancel()
      }
    }
  } finally {
    subscription.close()
  }
}

async function* parts(
  { clock, settings }: Context,
  subscription: Subscription,
  stalled: () => void,
): AsyncGenerator<string | Buffer> {
  const { position } = subscription
  // With this id, a client that loses its connection before the first record misses none.
  yield `${RETRY}event: ready\nid: ${position}\ndata: ${JSON.stringify({ position })}\n\n`
  const writes = subscription.writes(ENCODING, stalled)
  const wakeup = new Wakeup(clock)
  const ring = (): void => wakeup.ring()
  try {
    for (;;) {
      wakeup.hasRung = false
      const next = writes.next()
      next.then(ring, ring)
      while (!wakeup.hasRung) {
        await wakeup.wait(settings.heartbeatMs)
        if (!wakeup.hasRung) yield ':\n\n'
      }
      const { done, value } = await next
      if (done === true) return
      yield value
    }
  } catch (error) {
    const failure = toHttpError(error)
    yield (
      (FINAL_STATUSES.includes(failure.status) ? `id: ${ENDED_ID}\n` : '') + failureEvent(failure)
    )
  }
}

/** Records have no name, so that they reach `onmessage`. */
function printEvent({ type, position, json }: StreamEvent): string {
  return `${type === 'record' ? '' : `event: ${type}\n`}id: ${position}\ndata: ${json}\n\n`
}
