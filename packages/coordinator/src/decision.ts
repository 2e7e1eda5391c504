/**
 * An effect that the host of a coordinator carries out, in order. A reply waits until all appends before it are committed, so that it is
 * never sent before the write on which it depends.
 */
export type CoordinatorEffect<Record, Outside = never> =
  | AppendEffect<Record, Outside>
  | ReplyEffect
  | WakeEffect
  | { readonly do: 'outside'; readonly request: Outside }

export interface AppendEffect<Record, Outside = never> {
  readonly do: 'append'
  readonly records: readonly Record[]
  /** Whether the records may be written in several batches if they exceed the limit of the log. */
  readonly isSplittable: boolean
  /** Whether the host calls `apply` with the records when they are written. */
  readonly isApplied: boolean
  /** Whether `done` may get an error after a timeout, although the records stay applied and may still be committed. */
  readonly mayTimeOut?: boolean
  /** The producer if the batch is part of a transaction. The records take effect when its marker is written. */
  readonly producer?: BatchProducer
  /** Called when the records are committed, or with the error code for clients if they are not. Returns further effects. */
  readonly done: (nowMs: number, errorCode: number) => readonly CoordinatorEffect<Record, Outside>[]
}

/** The producer of a transactional batch. */
export interface BatchProducer {
  readonly producerId: number
  readonly producerEpoch: number
  /** The guard from the log of the partition, which the transaction verification needs (KIP-890). Only the host uses it. */
  readonly verificationGuard?: { readonly producerId: number }
}

export interface ReplyEffect {
  readonly do: 'reply'
  send(): void
  /** Called instead of `send` if the records on which the reply depends will not be committed here. */
  refuse(errorCode: number): void
}

/** Sets the timer `key`, after which the host calls `wake(key)`; undefined cancels it. */
export interface WakeEffect {
  readonly do: 'wake'
  readonly key: string
  readonly afterMs: number | undefined
}

/** Sends a response. */
export type Answer<Body> = (body: Body) => void

interface Failed {
  readonly errorCode: number
}

type Done<Record, Outside> = (later: Decision<Record, Outside>, errorCode: number) => void

/** Collects the effects of one decision. */
export class Decision<Record, Outside = never> {
  readonly nowMs: number
  readonly effects: CoordinatorEffect<Record, Outside>[] = []

  /** The time of the wall clock. */
  constructor(nowMs: number) {
    this.nowMs = nowMs
  }

  /** Adds a reply. `refused` creates the body of an error response; by default it contains only the error code. */
  reply<Body>(to: Answer<Body | Failed>, body: Body): void
  reply<Body>(to: Answer<Body>, body: Body, refused: (errorCode: number) => Body): void
  reply<Body>(to: Answer<Body | Failed>, body: Body, refused: (errorCode: number) => Body | Failed = failed): void {
    this.effects.push({ do: 'reply', send: () => to(body), refuse: (errorCode) => to(refused(errorCode)) })
  }

  /** Adds an append. `done` is called with its result. */
  append(
    records: readonly Record[],
    done: Done<Record, Outside>,
    options: Partial<Pick<AppendEffect<Record>, 'isSplittable' | 'isApplied' | 'mayTimeOut' | 'producer'>> = {},
  ): void {
    this.effects.push({
      do: 'append',
      records,
      isSplittable: false,
      isApplied: true,
      ...options,
      done: (nowMs, errorCode) => decide(nowMs, (later) => done(later, errorCode)),
    })
  }

  /** Adds an append of records that describe the current state and must not be applied again. */
  persist(records: readonly Record[], done: Done<Record, Outside>): void {
    this.append(records, done, { isApplied: false })
  }

  wake(key: string, afterMs: number | undefined): void {
    this.effects.push({ do: 'wake', key, afterMs })
  }

  /** Adds an effect that needs other parts of the host. */
  outside(request: Outside): void {
    this.effects.push({ do: 'outside', request })
  }
}

/** Runs `work` with a new decision, and returns its effects. */
export function decide<Record, Outside>(
  nowMs: number,
  work: (decision: Decision<Record, Outside>) => void,
): readonly CoordinatorEffect<Record, Outside>[] {
  const decision = new Decision<Record, Outside>(nowMs)
  work(decision)
  return decision.effects
}

function failed(errorCode: number): Failed {
  return { errorCode }
}
