import { Socket } from 'node:net'

import type { Logger, ThreadPolicy } from '@samsa/ports'

import { nodeClock } from '../clock.ts'
import { messageOf } from '../disk/disk-error.ts'
import { NetworkThread } from './network-thread.ts'
import { TlsLoad } from './tls-load.ts'

/** After a thread has died, none is started for this time. */
const RETRY_MS = 10_000
/** This much TLS in a second takes a tenth to a third of the event loop's time. */
const BUSY_LOOP_BYTES = 128 * 1024 * 1024

/** Node can move a socket to another thread, but not on Windows. */
function canMoveSockets(): boolean {
  const isTransfer = ({ description }: symbol): boolean =>
    description === 'messaging_transfer_symbol'
  return (
    process.platform !== 'win32' && Object.getOwnPropertySymbols(Socket.prototype).some(isTransfer)
  )
}

/** The threads that all TLS listeners of a network share (ADR 0066). */
export class NetworkThreads {
  readonly load = new TlsLoad(nodeClock)
  /** The load of the connections on the event loop, until it has been reported. */
  #loopLoad: TlsLoad | undefined = new TlsLoad(nodeClock, BUSY_LOOP_BYTES)
  readonly #threads: NetworkThread[] = []
  #retryMs = -Infinity
  #isClosed = false
  #canMoveSockets: boolean | undefined

  /**
   * Returns the thread for a new connection, which may be started for it; undefined if the event
   * loop should serve the connection.
   */
  choose(policy: ThreadPolicy): NetworkThread | undefined {
    this.load.countHandshake()
    const isWanted = policy.count > 0 && (policy.isAlways || this.load.isHigh)
    if (!isWanted || this.#isClosed || !this.#isSupported(policy.logger)) return undefined
    const [emptiest] = this.#threads
      .slice(0, policy.count)
      .toSorted((a, b) => a.connectionCount - b.connectionCount)
    const mayStart = this.#threads.length < policy.count && nodeClock.monotonicMs() >= this.#retryMs
    if (emptiest?.connectionCount === 0 || !mayStart) return emptiest
    return this.#start(policy.logger) ?? emptiest
  }

  /**
   * Counts a read or write of a connection that has stayed on the event loop. It cannot move, so
   * only the operator can help if such connections become busy.
   */
  countOnLoop(bytes: number, policy: ThreadPolicy): void {
    this.load.countBytes(bytes)
    if (policy.count === 0 || this.#loopLoad?.countBytes(bytes) !== true) return
    this.#loopLoad = undefined
    if (!this.#isSupported(policy.logger)) return
    policy.logger.warn(
      'Busy TLS connections began before the load, and stay on the event loop until they reconnect. ' +
        'Set network.threads.mode=always to give every new connection a network thread',
    )
  }

  /** Ends the threads, and with them their connections. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#threads].map((thread) => thread.close()))
  }

  #isSupported(logger: Logger): boolean {
    if (this.#canMoveSockets !== undefined) return this.#canMoveSockets
    this.#canMoveSockets = canMoveSockets()
    if (!this.#canMoveSockets)
      logger.warn('TLS stays on the event loop: this system cannot move a socket to a thread')
    return this.#canMoveSockets
  }

  #start(logger: Logger): NetworkThread | undefined {
    const failed = (cause: unknown, connections: number): void => {
      this.#retryMs = nodeClock.monotonicMs() + RETRY_MS
      logger.error('A network thread has failed, and its connections are closed', {
        connections,
        problem: messageOf(cause),
      })
    }
    try {
      const thread: NetworkThread = new NetworkThread({
        ended: () => void this.#threads.splice(this.#threads.indexOf(thread), 1),
        failed,
      })
      this.#threads.push(thread)
      logger.info('Started a network thread', { threads: this.#threads.length })
      return thread
    } catch (error) {
      // The process may have no more threads or descriptors.
      failed(error, 0)
      return undefined
    }
  }
}
