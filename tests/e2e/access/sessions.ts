// Every way in which a client can hold a session at a secured node.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import { finished } from 'node:stream/promises'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import { parseBootstrapServers } from '@samsa/client'
import type { SaslOptions } from '@samsa/client'
import type { World } from '@samsa/ports'
import { apis } from '@samsa/protocol'
import { BrokerConnection, buildClusterOptions } from '@samsa/service-kit/cluster'
import { present } from '@samsa/stdx'
import type { Port, SecuredPlatform } from './secured-platform.ts'

/** What a client authenticates with. */
export interface Credential {
  /** The address of the listener that takes it. */
  readonly broker: string
  readonly ssl: { readonly ca: string; readonly key?: string; readonly cert?: string }
  readonly sasl?: SaslOptions
  readonly authorization?: string
  readonly login?: { readonly user: string; readonly password: string }
}

export interface Client extends Credential {
  readonly platform: SecuredPlatform
  readonly world: World
  /** Aborted at the end of the test. */
  readonly signal: AbortSignal
}

/** Resolves when the session is open. `ended` resolves when the node has ended it. */
export type Hold = (client: Client) => Promise<{ readonly ended: Promise<unknown> }>

export const TOPIC = 'news'
const CONNECT_TIMEOUT_MS = 30_000
const PUSH = 'SELECT * FROM news EMIT CHANGES;'

export const AT_BROKERS: Record<string, Hold> = {
  'an idle connection': (client) => connect(client, false),
  'a parked fetch': (client) => connect(client, true),
}

export const WITH_HEADER: Record<string, Hold> = {
  'an event stream': (client) => stream(client, 'Gateway', `GET /topics/${TOPIC}/events`),
  "the gateway's WebSocket": (client) => stream(client, 'Gateway', 'GET /ws', UPGRADE),
  async 'the stream of a ticket'(client) {
    const issued = await send(client, 'Gateway', 'POST /tickets', {}, { read: [TOPIC] })
    const { ticket } = JSON.parse(await text(issued))
    const line = `GET /topics/${TOPIC}/events?ticket=${ticket}`
    return await stream({ ...client, authorization: '' }, 'Gateway', line)
  },
  'a push query': (client) => stream(client, 'SQL', 'POST /query-stream', {}, { sql: PUSH }),
  'a push query on a WebSocket': (client) =>
    stream(client, 'SQL', `GET /ws/query?request=${JSON.stringify({ ksql: PUSH })}`, UPGRADE),
  'requests to the registry': (client) => repeat(client, 'Schemas', 'GET /subjects'),
  'requests to Connect': (client) => repeat(client, 'Connect', 'GET /connectors'),
  'requests to SQL': (client) => repeat(client, 'SQL', 'GET /info'),
  'requests for metrics': (client) => repeat(client, 'Metrics', 'GET /metrics'),
}

export const WITH_PASSWORD: Record<string, Hold> = {
  'a session at the console': async (client) =>
    await repeat(client, 'Console', 'POST /api/users', await logIn(client)),
  'a live tail': async (client) =>
    await stream(client, 'Console', 'POST /api/search', await logIn(client), TAIL),
  async 'a producer of kafkajs'({ broker, ssl, login, signal }) {
    const { user: username, password } = present(login, 'it has a password')
    const sasl = { mechanism: 'scram-sha-512', username, password } as const
    const config = { brokers: [broker], ssl, sasl, logLevel: kafkajs.logLevel.NOTHING }
    // The default of 1 s is too short for all these handshakes at once on a busy machine.
    const oneAttempt = { retry: { retries: 0 }, connectionTimeout: CONNECT_TIMEOUT_MS }
    const producer = new kafkajs.Kafka({ ...config, ...oneAttempt }).producer()
    await producer.connect()
    const write = () => producer.send({ topic: 'other', messages: [{ value: '{}' }] })
    await write()
    return { ended: untilRejected(write, signal).then(() => producer.disconnect()) }
  },
}

export const WITH_CERTIFICATE: Record<string, Hold> = {
  async 'a keep-alive connection'(client) {
    const agent = new Agent({ ...client.ssl, keepAlive: true })
    client.signal.addEventListener('abort', () => agent.destroy())
    const asking = request(`${client.platform.node.row('SQL')}/healthcheck`, { agent }).end()
    const [response] = await once(asking, 'response')
    const ended = new Promise((resolve) => response.socket.on('close', resolve))
    await text(response)
    return { ended }
  },
}

const TAIL = { topic: TOPIC, order: 'live' }
const UPGRADE = {
  connection: 'Upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': Buffer.alloc(16).toString('base64'),
}
/** The first byte of a frame that closes a WebSocket (RFC 6455, 5.5.1). */
const CLOSE_FRAME = 0x88

async function connect({ world, broker, ssl, sasl, signal }: Client, fetches: boolean) {
  const options = buildClusterOptions(world, {
    bootstrapServers: broker,
    ssl,
    ...(sasl && { sasl }),
  })
  const { promise: ended, resolve } = Promise.withResolvers<void>()
  const connection = await BrokerConnection.open(
    present(parseBootstrapServers(broker)[0], 'it has an address'),
    {
      ...options,
      clientId: 'test',
      requestTimeoutMs: 600_000,
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
    },
    () => resolve(),
  )
  signal.addEventListener('abort', () => connection.close())
  const { topics } = await connection.call(apis.Metadata, { topics: [{ name: TOPIC }] })
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1024 }]
  const wanted = [{ topic: TOPIC, topicId: topics[0]?.topicId ?? '', partitions }]
  const fetch = { maxWaitMs: 500_000, minBytes: 1, topics: wanted }
  // Its topic gets no records, so any response is one too many.
  if (fetches)
    connection.call(apis.Fetch, fetch).then(
      () => assert.fail('not parked'),
      () => {},
    )
  return { ended }
}

async function logIn(client: Client): Promise<Record<string, string>> {
  const response = await send(client, 'Console', 'POST /api/logIn', {}, client.login)
  return { cookie: response.resume().headers['set-cookie']?.[0]?.split(';')[0] ?? '' }
}

type Request = [port: Port, line: string, headers?: Record<string, string>, body?: unknown]

/** Rejects unless it succeeds. */
async function send(
  { platform, ssl, authorization, signal }: Client,
  ...[port, line, more, body]: Request
): Promise<IncomingMessage> {
  const [, method, path = ''] = /(\w+) (.*)/.exec(line) ?? []
  const headers = {
    'content-type': 'application/json',
    ...(authorization && { authorization }),
    ...more,
  }
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(new URL(path, platform.node.row(port)), { ...ssl, method, headers, signal }, resolve)
      .on('upgrade', resolve)
      .on('error', reject)
      .end(JSON.stringify(body))
  })
  if ((response.statusCode ?? 0) < 300) return response
  throw new Error(`${line}: ${response.statusCode} ${await text(response)}`)
}

async function stream(client: Client, ...wanted: Request): ReturnType<Hold> {
  const response = await send(client, ...wanted)
  if (response.statusCode !== 101) return { ended: finished(response.resume()).catch(() => {}) }
  const { socket } = response
  client.signal.addEventListener('abort', () => socket.destroy())
  socket.on('data', (bytes: Buffer) => bytes.includes(CLOSE_FRAME) && socket.destroy())
  return { ended: finished(socket).catch(() => {}) }
}

async function repeat(client: Client, ...wanted: Request): ReturnType<Hold> {
  const ask = async () => await text(await send(client, ...wanted))
  await ask()
  return { ended: untilRejected(ask, client.signal) }
}

async function untilRejected(attempt: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
  while (
    !signal.aborted &&
    (await attempt().then(
      () => true,
      () => false,
    ))
  )
    await sleep(1000)
}
