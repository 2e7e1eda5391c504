// Requests between servers. Each server announces a public key in the command topic and signs with
// it, so that no secret and no user's credential goes to an address that a group has reported.
import { createPrivateKey, createPublicKey, sign, verify } from 'node:crypto'
import type { KeyObject } from 'node:crypto'
import { exchange, rejectWith } from '@samsa/http'
import { addressText, unlessThrown } from '@samsa/stdx'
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

/** Also how far the clocks of two servers may differ. */
const VALID_MS = 60_000
const TIMEOUT_MS = 3000
/** PKCS #8 for the 32 bytes of an Ed25519 key (RFC 8410). */
const KEY_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex')

export class Peers {
  /** This server's address, as `host:port`. */
  readonly own: string
  readonly #environment: Environment
  readonly #commands: CommandLog
  #key: Promise<KeyObject> | undefined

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
    const [path, body, nowMs] = [`/peer/${name}`, JSON.stringify(request), world.clock.nowMs()]
    const signature = sign(null, signedBytes(address, path, nowMs, body), key).toString('base64url')
    const [, hostName = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? []
    const reply = await exchange(
      host.network,
      world.clock,
      { host: hostName, port: Number(port) },
      {
        method: 'POST',
        path,
        body,
        headers: { [PEER_HEADER]: `${serverId} ${nowMs} ${signature}` },
        timeoutMs: TIMEOUT_MS,
      },
    )
    if (reply.status !== 200) rejectWith(503, `${address}: ${reply.body.slice(0, 300)}`)
    return JSON.parse(reply.body)
  }

  /** Rejects with an HttpError unless a server of this service has sent the request to this one. */
  async authenticate(header: string, path: string, body: string): Promise<void> {
    const [serverId = '', time, signature = ''] = header.split(' ')
    const isSigned = (): boolean => {
      const der = Buffer.from(this.#commands.state.publicKeys.get(serverId) ?? '', 'base64')
      const key = { key: der, format: 'der', type: 'spki' } as const
      const bytes = signedBytes(this.own, path, Number(time), body)
      return (
        unlessThrown(() => verify(null, bytes, key, Buffer.from(signature, 'base64url'))) ?? false
      )
    }
    const isRecent = Math.abs(this.#environment.world.clock.nowMs() - Number(time)) <= VALID_MS
    if (isRecent && isSigned()) return
    // The sender may have announced its key a moment ago.
    if (isRecent) await this.#commands.catchUp()
    if (!isRecent || !isSigned())
      rejectWith(403, 'Only the servers of this service may send this, if their clocks agree')
  }

  async #announce(): Promise<KeyObject> {
    const { world, serverId } = this.#environment
    const der = Buffer.concat([KEY_PREFIX, world.random.bytes(32)])
    const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
    const publicKey = createPublicKey(key).export({ format: 'der', type: 'spki' })
    try {
      await this.#commands.announce({
        version: 1,
        serverId,
        publicKey: publicKey.toString('base64'),
      })
      return key
    } catch (error) {
      this.#key = undefined
      throw error
    }
  }
}

function signedBytes(
  ...parts: [address: string, path: string, atMs: number, body: string]
): Buffer {
  return Buffer.from(JSON.stringify(parts))
}
