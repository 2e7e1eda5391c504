import assert from 'node:assert/strict'
import { on, once } from 'node:events'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import type { Listener } from '@samsa/ports'
import { Gateway } from '../src/index.ts'
import type { GatewayOptions } from '../src/index.ts'

export const world = createNodeWorld()

/** A gateway on a free port. */
export async function startGateway(
  bootstrapServers: string,
  options: Partial<GatewayOptions> = {},
): Promise<GatewayClient & AsyncDisposable> {
  const gateway = new Gateway({
    cluster: { world, bootstrapServers },
    logger: createLogging({}).logger('gateway'),
    ...options,
  })
  let listener: Listener | undefined
  const port = await new Promise<number>((listening, failed) => {
    listener = world.network.listen(
      { host: '127.0.0.1', port: 0 },
      { listening, failed, accepted: (connection) => gateway.accept(connection) },
    )
  })
  const dispose = async (): Promise<void> => {
    listener?.close(() => {})
    await gateway.close()
  }
  return Object.assign(new GatewayClient(`http://127.0.0.1:${port}`), {
    [Symbol.asyncDispose]: dispose,
  })
}

export interface Event {
  readonly type: string
  readonly id: string | undefined
  readonly text: string
  // oxlint-disable-next-line typescript/no-explicit-any -- JSON
  readonly data: any
}

export interface Stream extends Disposable {
  /** Resolves to the type `end` after the last event, and to `heartbeat` for a comment. */
  next(): Promise<Event>
}

export interface Socket extends Disposable {
  readonly closed: Promise<number>
  send(message: unknown): void
  next(): Promise<Event['data']>
}

/** A client with `fetch` and Node's own WebSocket. */
export class GatewayClient {
  readonly url: string
  readonly #headers: Record<string, string>

  constructor(url: string, headers: Record<string, string> = {}) {
    this.url = url
    this.#headers = headers
  }

  with(headers: Record<string, string>): GatewayClient {
    return new GatewayClient(this.url, { ...this.#headers, ...headers })
  }

  /** Resolves to the status and the body. With a body it is a POST. */
  async send(path: string, body?: unknown): Promise<string> {
    const post =
      body === undefined
        ? {}
        : { method: 'POST', body: typeof body === 'string' ? body : JSON.stringify(body) }
    const response = await fetch(this.url + path, { headers: this.#headers, ...post })
    return `${response.status} ${await response.text()}`
  }

  async ticket(scope: object): Promise<string> {
    return JSON.parse((await this.send('/tickets', scope)).slice(4)).ticket
  }

  async metric(name: string): Promise<number> {
    return Number(
      new RegExp(`^samsa_gateway_${name} (.*)`, 'm').exec(await this.send('/metrics'))?.[1],
    )
  }

  async events(path: string): Promise<Stream> {
    const stop = new AbortController()
    const response = await fetch(this.url + path, { headers: this.#headers, signal: stop.signal })
    if (response.status !== 200) assert.fail(`${response.status} ${await response.text()}`)
    const reader = (response.body ?? assert.fail()).pipeThrough(new TextDecoderStream()).getReader()
    const texts = ['']
    const next = async (): Promise<Event> => {
      while (texts.length === 1) {
        const chunk = (await reader.read()).value ?? 'event: end\n\n'
        texts.push(...`${texts.pop()}${chunk}`.split('\n\n'))
      }
      const event = texts.shift() ?? ''
      const field = (name: string): string | undefined =>
        new RegExp(`^${name}: (.*)`, 'm').exec(event)?.[1]
      const text = field('data') ?? '{}'
      return {
        type: event === ':' ? 'heartbeat' : (field('event') ?? 'record'),
        id: field('id'),
        text,
        data: JSON.parse(text),
      }
    }
    return { next, [Symbol.dispose]: () => stop.abort() }
  }

  async socket(query = ''): Promise<Socket> {
    const socket = new WebSocket(`${this.url}/ws${query}`, { headers: this.#headers })
    const messages = on(socket, 'message')
    const closed = new Promise<number>((resolve) =>
      socket.addEventListener('close', ({ code }) => resolve(code)),
    )
    await Promise.race([
      once(socket, 'open'),
      closed.then(() => assert.fail('the WebSocket was refused')),
    ])
    return {
      closed,
      send: (message) =>
        socket.send(typeof message === 'string' ? message : JSON.stringify(message)),
      next: async () => JSON.parse((await messages.next()).value?.[0].data),
      [Symbol.dispose]: () => socket.close(),
    }
  }
}
