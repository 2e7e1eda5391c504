// A link to a node that can be cut: a TCP proxy for nodes that advertise its port.
import { connect, createServer, Socket } from 'node:net'
import type { Server } from 'node:net'
import { freePort } from './nodes.ts'

interface Pair {
  readonly near: Socket
  readonly far: Socket
  /** Neither bytes nor the end of one side reach the other. */
  isLost: boolean
}

export class Link {
  readonly port: number
  readonly #server: Server
  readonly #pairs = new Set<Pair>()
  readonly #host: string
  #target = { host: '', port: 0 }
  #isCut = false
  #isHeld = false
  #losesResponses = false
  #isBlackHole = false
  #firstDelayMs = 0

  private constructor(host: string, port: number) {
    this.#host = host
    this.port = port
    this.#server = createServer({ allowHalfOpen: true }, (near) => this.#accept(near))
  }

  /** The proxy listens on `host` and connects from it. */
  static async open(host = '127.0.0.1'): Promise<Link> {
    const link = new Link(host, await freePort())
    await new Promise<void>((resolve, reject) => {
      link.#server.once('error', reject)
      link.#server.listen(link.port, host, resolve)
    })
    return link
  }

  /** Where connections lead. */
  leadTo(port: number, host = '127.0.0.1'): void {
    this.#target = { host, port }
  }

  /** Ends every connection, and every new one at once. */
  cut(): void {
    this.#isCut = true
    for (const pair of this.#pairs) this.#end(pair)
  }

  /**
   * Blocks all traffic without an error. Bytes that are sent meanwhile arrive when the link is
   * restored.
   */
  hold(): void {
    this.#isHeld = true
    for (const { near, far } of this.#pairs) {
      near.pause()
      far.pause()
    }
  }

  /** Ends every connection, and closes the port. */
  refuse(): void {
    this.#server.close()
    for (const pair of this.#pairs) this.#end(pair)
  }

  /**
   * Drops all traffic without an error, as a proxy before a dead machine does. The connections stay
   * silent for ever; only those that are opened after `mend` work. The far side sees their end,
   * unless `keepsFarSide` is true.
   */
  blackhole(keepsFarSide = false): void {
    this.#isBlackHole = true
    for (const pair of this.#pairs) {
      pair.isLost = true
      if (!keepsFarSide) pair.far.destroy()
    }
  }

  /** Requests arrive, their responses are lost. */
  loseResponses(): void {
    this.#losesResponses = true
  }

  /** Holds back the response to the first bytes of each new connection. */
  delayFirstResponses(delayMs: number): void {
    this.#firstDelayMs = delayMs
  }

  mend(): void {
    this.#isCut = false
    this.#isHeld = false
    this.#isBlackHole = false
    if (!this.#server.listening) this.#server.listen(this.port, this.#host)
    // A client that has lost a part of a response cannot use the rest.
    if (this.#losesResponses) for (const pair of this.#pairs) this.#end(pair)
    this.#losesResponses = false
    for (const { near, far } of this.#pairs) {
      near.resume()
      far.resume()
    }
  }

  close(): void {
    this.refuse()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  #accept(near: Socket): void {
    if (this.#isCut) {
      near.destroy()
      return
    }
    const isLost = this.#isBlackHole
    const far = isLost
      ? new Socket()
      : connect({ ...this.#target, localAddress: this.#host, noDelay: true })
    const pair = { near, far, isLost }
    this.#pairs.add(pair)
    near.setNoDelay(true)
    near.on('data', (chunk) => {
      if (!pair.isLost) far.write(chunk)
    })
    if (this.#firstDelayMs > 0)
      near.once('data', () => {
        far.pause()
        setTimeout(() => far.resume(), this.#firstDelayMs)
      })
    far.on('data', (chunk) => {
      if (!this.#losesResponses && !pair.isLost) near.write(chunk)
    })
    const end = (): void => (pair.isLost ? undefined : this.#end(pair))
    for (const socket of [near, far]) {
      socket.on('error', end).on('close', end)
      if (this.#isHeld) socket.pause()
    }
    near.on('end', () => (pair.isLost ? undefined : near.end()))
  }

  #end(pair: Pair): void {
    this.#pairs.delete(pair)
    pair.near.destroy()
    pair.far.destroy()
  }
}
