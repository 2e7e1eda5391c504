import { asError, inMicrotask } from '@samsa/stdx'
import { timedOut } from '../../deadline.ts'
import type { SerializedRecord } from '../records/record-serializers.ts'
import type { CallContext, SendCall, Wait } from './send-call.ts'

export interface LineOwner {
  /** The call has added records to batches, and may have more. */
  progressed(call: SendCall): void
  /** Ends the call, and removes it from its line. */
  end(call: SendCall, error?: Error): void
}

/** The waiting calls of one topic. Only the first may add records, which keeps them in order. */
export class TopicLine {
  readonly calls = new Set<SendCall>()
  readonly #context: CallContext
  readonly #owner: LineOwner
  /** A new iterator would have to skip all deleted entries. */
  #cursor = this.calls.values()
  #first: SendCall | undefined
  #waitsFor: Wait | undefined
  /** The request for metadata outlives the call that began it, if others still need it. */
  #loading: AbortController | undefined
  #metadataFailure: unknown

  constructor(context: CallContext, owner: LineOwner, first: SendCall, wait: Wait) {
    this.#context = context
    this.#owner = owner
    this.calls.add(first)
    this.#first = this.#cursor.next().value
    this.#await(first, wait)
  }

  /** A line is not used again once it is empty. */
  remove(call: SendCall): void {
    this.calls.delete(call)
    if (this.calls.size === 0) this.#loading?.abort()
    if (call !== this.#first) {
      // An iterator that stands still keeps deleted entries in memory.
      this.#cursor = this.calls.values()
      return
    }
    this.#first = undefined
    if (this.#waitsFor === undefined) return
    this.#context.room.cancel(this.#resume)
    // Not at once: the next calls may be about to fail too.
    inMicrotask(() => {
      if (this.#first === undefined) this.#resume()
    })
  }

  /** The error for a call of this line, which names what the line waits for. */
  timedOut({ topic }: SendCall, timeoutMs: number): Error {
    const { room, serializerRetries } = this.#context
    if (this.#waitsFor === 'room') return room.timedOut(timeoutMs)
    return this.#waitsFor === 'metadata'
      ? timedOut(`metadata of topic ${topic}`, timeoutMs, this.#metadataFailure)
      : timedOut(`the serializer of topic ${topic}`, timeoutMs, serializerRetries.failure)
  }

  readonly #resume = (serialized?: SerializedRecord): void => {
    this.#waitsFor = undefined
    for (let result = serialized; ; result = undefined) {
      const call = (this.#first ??= this.#cursor.next().value)
      if (call === undefined) return
      const { placed } = call
      try {
        const wait = call.advance(result)
        if (wait === undefined) this.#owner.end(call)
        if (call.placed > placed) this.#owner.progressed(call)
        if (wait !== undefined && !call.hasEnded) return this.#await(call, wait)
      } catch (error) {
        this.#owner.end(call, asError(error))
      }
    }
  }

  #await(call: SendCall, wait: Wait): void {
    this.#waitsFor = wait
    if (wait === 'room') this.#context.room.wait(this.#resume)
    else if (wait === 'metadata') void this.#load(call.topic)
    else
      wait.then(
        (serialized) => (call.hasEnded ? undefined : this.#resume(serialized)),
        (error: unknown) => this.#owner.end(call, asError(error)),
      )
  }

  async #load(topic: string): Promise<void> {
    if (this.#loading !== undefined) return
    const { topics } = this.#context
    const { signal } = (this.#loading = new AbortController())
    const failed = (error: unknown): void => void (this.#metadataFailure = error)
    const error = await topics
      .reload(topic, { timeoutMs: Infinity, signal, failed })
      .then(() => undefined, asError)
    this.#loading = this.#metadataFailure = undefined
    if (this.#waitsFor !== 'metadata') return
    if (error === undefined) this.#resume()
    else for (const call of [...this.calls]) this.#owner.end(call, error)
  }
}
