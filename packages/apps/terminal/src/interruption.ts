import { once } from 'node:events'
import type { Readable } from 'node:stream'
import type { Producer } from '@samsa/client'
import { acceptStopRequests, onStopSignal } from '@samsa/node-runtime'
import { unlessAborted } from '@samsa/ports'
import { ToolExit } from './tool-exit.ts'

/**
 * The process got SIGINT (Ctrl-C) or SIGTERM. The code is the one that a shell reports for a
 * program that the signal ended.
 */
export class Interrupted extends ToolExit {
  constructor(signal: 'SIGINT' | 'SIGTERM') {
    super(signal === 'SIGTERM' ? 143 : 130)
    this.name = 'Interrupted'
  }
}

/** How long an interrupted command waits for responses. */
const FINISH_MS = 3000
/** After this time an interrupted command is ended, for example if no broker can be reached. */
const GRACE_MS = 5000

let isPatient = false

/** For a node, which needs more time to stop than a command: only a second Ctrl-C ends it early. */
export function stopInOwnTime(): void {
  if (!isPatient) acceptStopRequests()
  isPatient = true
}

let ofProcess: { readonly signal: AbortSignal } | undefined

/**
 * Handles Ctrl-C and SIGTERM. A command that uses `signal` finishes its current work; any other
 * ends at once. A second Ctrl-C always ends the process. The reason of the signal is an
 * `Interrupted`.
 */
export function processInterruption(): { readonly signal: AbortSignal } {
  if (ofProcess !== undefined) return ofProcess
  const controller = new AbortController()
  let isAwaited = false
  onStopSignal((name) => {
    const reason = new Interrupted(name)
    if (!isAwaited) process.exit(reason.code)
    controller.abort(reason)
    if (!isPatient) setTimeout(() => process.exit(reason.code), GRACE_MS).unref()
  })
  ofProcess = {
    get signal() {
      isAwaited = true
      return controller.signal
    },
  }
  return ofProcess
}

/**
 * The input until the interruption, which it throws: a line that is only half typed is dropped, and
 * later input goes to the shell. Without this, the terminal would give it to the process that still
 * reads.
 */
export function inputUntil(
  source: Readable,
  interruption: { readonly signal: AbortSignal },
): AsyncIterable<Uint8Array> {
  return {
    async *[Symbol.asyncIterator]() {
      const { signal } = interruption
      signal.throwIfAborted()
      const stop = (): void => void source.destroy(signal.reason)
      signal.addEventListener('abort', stop, { once: true })
      // A read can still be pending when the stream is destroyed; the loop below throws its error.
      source.on('error', () => {})
      try {
        for await (const chunk of source) yield chunk
      } finally {
        signal.removeEventListener('abort', stop)
      }
    },
  }
}

/** Resolves at the interruption, also if that has already happened. */
export async function untilInterrupted(signal: AbortSignal): Promise<undefined> {
  if (!signal.aborted) await once(signal, 'abort')
}

/** Waits for room in the producer's buffer; false if an interruption came first. */
export async function roomUnlessInterrupted(
  signal: AbortSignal,
  producer: Producer,
): Promise<boolean> {
  if (!producer.hasRoom)
    await unlessAborted(producer.room(), signal).catch((error: unknown) => onlyInterrupted(error))
  return !signal.aborted
}

function onlyInterrupted(error: unknown): void {
  if (!(error instanceof Interrupted)) throw error
}

/** The options to close a producer with: after an interruption it only waits briefly. */
export function closingOf(signal: AbortSignal): { readonly timeoutMs?: number } {
  return signal.aborted ? { timeoutMs: FINISH_MS } : {}
}

/** The exit code of a command without an error: that of its interruption, or 0. */
export function codeAfter(signal: AbortSignal): number {
  return signal.reason instanceof Interrupted ? signal.reason.code : 0
}
