// Requests between servers. Each server announces a public key in the command topic and signs with
// it, so that no secret and no user's credential goes to an address that a group has reported.
import { exchange, rejectWith } from '@samsa/http'
import { checkCall, privateKey, publicKey, signCall } from '@samsa/http/signatures'
import type { SigningKey } from '@samsa/http/signatures'
import { addressText } from '@samsa/stdx'
import type { CommandLog } from '../commands/command-log.ts'
import type { Environment } from '../context.ts'
import type { QueryStatus } from './running-query.ts'
import type { Page, PageRequest } from './store-pages.ts'

export const PEER_HEADER = 'x-samsa-peer'

/** Requests and responses by the last part of their path. */
export interface PeerCalls {
  pages: { request: PageRequest; response: Page[] }
  statuses: { request: { applicationIds: string[] }; response: (QueryStatus | null)[] }
}

const TIMEOUT_MS = 3000

export class Peers {
  /** This server's address, as `host:port`. */
  readonly own: string
  readonly #environment: Environment
  readonly #commands: CommandLog
  #key: Promise<SigningKey> | undefined

  constructor(environment: Environment, commands: CommandLog) {
    this.own = addressText(environment.host.address)
    this.#environment = environment
    this.#commands = commands
  }

  async ask<Name extends keyof PeerCalls>(
    address: string,
    name: Name,
    request: PeerCalls[Name]['request'],
  ): Promise<PeerCalls[Name]['response']> {
    const { host, world, serverId } = this.#environment
    const key = await (this.#key ??= this.#announce())
    const path = `/peer/${name}`
    const body = JSON.stringify(request)
    const signature = signCall(key, { target: [address, path], body }, world.clock.nowMs())
    const [, hostName = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? []
    const reply = await exchange(
      host.network,
      world.clock,
      { host: hostName, port: Number(port) },
      {
        method: 'POST',
        path,
        body,
        headers: { [PEER_HEADER]: `${serverId} ${signature}` },
        timeoutMs: TIMEOUT_MS,
      },
    )
    if (reply.status !== 200)
      rejectWith(Math.max(503, reply.status), `${address}: ${reply.body.slice(0, 300)}`)
    return JSON.parse(reply.body)
  }

  /** Rejects with an HttpError unless a server of this service has sent the request to this one. */
  async authenticate(header: string, path: string, body: string): Promise<void> {
    const [serverId = '', ...signature] = header.split(' ')
    const nowMs = this.#environment.world.clock.nowMs()
    const check = () => {
      const key = publicKey(this.#commands.state.publicKeys.get(serverId) ?? '')
      return checkCall(key, { target: [this.own, path], body }, signature.join(' '), nowMs)
    }
    const verdict = check()
    if (verdict === 'valid') return
    // The sender may have announced its key a moment ago.
    if (verdict === 'forged') await this.#commands.catchUp()
    if (check() !== 'valid')
      rejectWith(403, 'Only the servers of this service may send this, if their clocks agree')
  }

  async #announce(): Promise<SigningKey> {
    const { world, serverId } = this.#environment
    const key = privateKey(world.random.bytes(32))
    try {
      await this.#commands.announce({ version: 1, serverId, publicKey: key.announced })
      return key
    } catch (error) {
      this.#key = undefined
      throw error
    }
  }
}
