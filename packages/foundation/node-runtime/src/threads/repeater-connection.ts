import type { PeerCertificate } from 'node:tls'
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads'
import type { MessagePort } from 'node:worker_threads'

import { NetworkError, TLS_FAILED } from '@samsa/ports'
import type {
  Connection,
  ConnectionHandler,
  OutgoingBytes,
  Released,
  RemoteAddress,
  Repeater,
  RepeatPlan,
} from '@samsa/ports'
import { isBytes } from '@samsa/stdx'

import { networkError } from '../network-error.ts'
import { nextTick } from '../real-timers.ts'
import { NodeTlsContext } from '../tls/tls-context.ts'
import { REPEATER_SOURCE } from './repeater-source.ts'

type Command =
  | { readonly type: 'write'; readonly bytes: Uint8Array }
  | { readonly type: 'plan'; readonly plan: RepeatPlan | undefined }
  | { readonly type: 'close' }

type ThreadEvent =
  | { readonly type: 'opened'; readonly certificate: PeerCertificate | undefined }
  | { readonly type: 'data'; readonly bytes: Uint8Array }
  | { readonly type: 'response'; readonly key: string | null; readonly bytes: Uint8Array }
  | { readonly type: 'closed'; readonly code?: string; readonly message?: string }

/** One thread serves all connections, and ends with the last one. */
let worker: Worker | undefined
const connections = new Set<RepeaterConnection>()

function startThread(): Worker {
  // Without the program's flags and NODE_OPTIONS, the thread loads none of its agents and loaders.
  const env = { NODE_TLS_REJECT_UNAUTHORIZED: process.env['NODE_TLS_REJECT_UNAUTHORIZED'] ?? '1' }
  const started = new Worker(REPEATER_SOURCE, {
    eval: true,
    name: 'heartbeat',
    execArgv: [],
    env,
    resourceLimits: { maxYoungGenerationSizeMb: 1 },
  })
  const ended = (cause: unknown): void => {
    if (worker === started) for (const open of connections) open.destroy(networkError(cause))
  }
  return started.on('error', ended).on('exit', () => ended(new Error('the thread has ended')))
}

/**
 * An outgoing connection whose socket is in another thread (ADR 0076). It is meant for a few small
 * requests, and has no flow control. Each write must consist of whole requests.
 */
export class RepeaterConnection implements Connection, Repeater {
  readonly remoteHost: string
  readonly remotePort: number
  readonly localHost = ''
  readonly localPort = 0
  readonly pendingBytes = 0
  readonly #handler: ConnectionHandler
  readonly #tls: NodeTlsContext | undefined
  readonly #channel: MessagePort
  #key: string | undefined
  #responses: Uint8Array[] = []

  constructor({ host, port, tls }: RemoteAddress, handler: ConnectionHandler) {
    this.remoteHost = host
    this.remotePort = port
    this.#handler = handler
    this.#tls = tls && NodeTlsContext.of(tls)
    const { port1, port2: channel } = new MessageChannel()
    this.#channel = port1
    port1.on('message', (event: ThreadEvent) => this.#receive(event))
    connections.add(this)
    try {
      // Options that cannot be copied throw here, before a thread is started in vain.
      const options = structuredClone({ ...this.#tls?.threadOptions(host), host, port })
      worker ??= startThread()
      worker.postMessage({ channel, options, isTls: tls !== undefined }, [channel])
    } catch (error) {
      this.destroy(networkError(error))
    }
  }

  plan(plan: RepeatPlan | undefined): void {
    if (plan?.key !== this.#key) this.#responses = []
    this.#key = plan?.key
    this.#post({ type: 'plan', plan })
  }

  takeResponses(): Uint8Array[] {
    while (connections.has(this)) {
      const next = receiveMessageOnPort(this.#channel)
      if (next === undefined) break
      this.#receive(next.message)
    }
    return this.#responses.splice(0)
  }

  write(chunks: readonly OutgoingBytes[], released?: Released): boolean {
    this.#post({ type: 'write', bytes: new Uint8Array(Buffer.concat(chunks.filter(isBytes))) })
    released?.(!connections.has(this))
    return true
  }

  pause(): void {}

  resume(): void {}

  end(): void {
    this.destroy()
  }

  destroy(error?: NetworkError): void {
    this.#post({ type: 'close' })
    if (!connections.delete(this)) return
    this.#channel.close()
    nextTick(() => this.#handler.closed(error))
    if (connections.size > 0) return
    void worker?.terminate()
    worker = undefined
  }

  #post(command: Command): void {
    if (connections.has(this)) this.#channel.postMessage(command, [])
  }

  #receive(event: ThreadEvent): void {
    if (!connections.has(this)) return
    switch (event.type) {
      case 'opened':
        return this.#opened(event.certificate)
      case 'data':
        return this.#handler.data(event.bytes)
      case 'response':
        if (event.key === this.#key) this.#responses.push(event.bytes.subarray(4))
        return
      case 'closed': {
        const { code = 'EIO', message } = event
        this.destroy(message === undefined ? undefined : new NetworkError(code, message))
      }
    }
  }

  #opened(certificate: PeerCertificate | undefined): void {
    const problem = this.#tls?.checkIdentity(this.remoteHost, certificate)
    if (problem === undefined) this.#handler.opened?.()
    else this.destroy(new NetworkError(TLS_FAILED, problem))
  }
}
