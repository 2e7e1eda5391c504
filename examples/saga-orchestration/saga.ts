// The saga as a state machine. Nothing here knows of Kafka.
import { z } from 'zod'

/** Booked in this order, and cancelled in the reverse order. */
const STEPS = ['flight', 'hotel', 'car'] as const
export type Step = (typeof STEPS)[number]

const tripSchema = z.object({
  type: z.literal('trip'),
  wishes: z.record(z.enum(STEPS), z.string().max(200)),
  /** The time for booking all steps. */
  timeoutMs: z.int32().positive(),
})
export type Trip = z.infer<typeof tripSchema>

/**
 * Requests come from outside. One that made the orchestrator throw would stop all sagas, at each
 * start.
 */
export function parseTrip(text: string | null): Trip | undefined {
  try {
    return tripSchema.parse(JSON.parse(String(text)))
  } catch {
    return undefined
  }
}

export interface Command {
  readonly type: 'book' | 'cancel'
  readonly step: Step
  readonly wish: string
}

export interface Reply {
  readonly type: 'booked' | 'rejected' | 'cancelled'
  readonly step: Step
}

export interface Saga {
  readonly state: 'booking' | 'cancelling' | 'booked' | 'cancelled'
  /** The index of the step whose reply the saga waits for. */
  readonly at: number
  readonly wishes: Trip['wishes']
  readonly deadlineMs: number
  readonly reason?: string
}

export function begin({ wishes, timeoutMs }: Trip, nowMs: number): Saga {
  return { state: 'booking', at: 0, wishes, deadlineMs: nowMs + timeoutMs }
}

/**
 * Returns undefined for a reply that the saga does not wait for: a repeat, or one that comes too
 * late.
 */
export function onReply(saga: Saga, { type, step }: Reply): Saga | undefined {
  const { state, at } = saga
  if (step !== STEPS[at]) return undefined
  if (state === 'booking' && type === 'booked')
    return { ...saga, at: at + 1, state: at + 1 < STEPS.length ? 'booking' : 'booked' }
  if (state === 'booking' && type === 'rejected') return back({ ...saga, reason: `no ${step}` })
  if (state === 'cancelling' && type === 'cancelled') return back(saga)
  return undefined
}

/** The supplier may have booked without a reply so far, so the current step is cancelled too. */
export function onTimeout(saga: Saga): Saga {
  return { ...saga, state: 'cancelling', reason: 'timeout' }
}

/** The command whose reply the saga waits for; undefined if it has ended. */
export function commandOf({ state, at, wishes }: Saga): Command | undefined {
  const step = STEPS[at]
  return step && { type: state === 'booking' ? 'book' : 'cancel', step, wish: wishes[step] }
}

function back(saga: Saga): Saga {
  return { ...saga, at: saga.at - 1, state: saga.at > 0 ? 'cancelling' : 'cancelled' }
}
