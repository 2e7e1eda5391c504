// The thread that RegistryThread starts.
import { parentPort, workerData } from 'node:worker_threads'
import { unrestricted } from '@samsa/auth'
import type { Access } from '@samsa/auth'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { Registry } from '@samsa/registry'
import type { Authenticate } from '@samsa/registry'
import { present } from '@samsa/stdx'
import type { SaslExchange } from '@samsa/wire'
import type { BrokerMethods, WorkerMethods, WorkerSettings } from './registry-thread.ts'
import { ThreadLink } from './thread-link.ts'
import { BorrowedSockets } from './thread-network.ts'

const { address, bootstrapServers, saslMechanism, decision }: WorkerSettings = workerData
const broker = new ThreadLink<BrokerMethods>(present(parentPort ?? undefined, 'this is a worker'))
const sockets = new BorrowedSockets(broker)
const exchanges = new Map<number, SaslExchange>()
let lastExchangeId = 0

async function logIn(exchange: SaslExchange): Promise<void> {
  const id = ++lastExchangeId
  exchanges.set(id, exchange)
  await broker.call('logIn', id, exchange.host, exchange.port).finally(() => exchanges.delete(id))
}

/** Handlers check permissions synchronously, so this thread blocks until the broker's has decided. */
function decider(callerId: number, check: 'allows' | 'has'): Access['has'] {
  return (...question) => {
    Atomics.store(decision, 0, 0)
    broker.notify('decide', callerId, check, ...question)
    while (Atomics.load(decision, 0) === 0) Atomics.wait(decision, 0, 0)
    return Atomics.load(decision, 0) === 1
  }
}

const authenticate: Authenticate = async ({ remoteHost, remotePort, tls }, authorization) => {
  const caller = await broker.call('authenticate', { remoteHost, remotePort, tls }, authorization)
  if (caller === undefined) return undefined
  const { callerId, expiresAtMs } = caller
  if (callerId === undefined) return { expiresAtMs, access: () => unrestricted }
  const changed = (change: string): void => broker.notify('changed', callerId, change)
  return { expiresAtMs, access: () => ({ allows: decider(callerId, 'allows'), has: decider(callerId, 'has'), changed }) }
}

const logging = createLogging({
  sink: ({ level, message, fields }) =>
    broker.notify('log', level === 'ERROR' ? 'error' : level === 'WARN' ? 'warn' : 'info', message, fields),
})
const world = createNodeWorld()
const registry = new Registry({
  cluster: {
    world: { ...world, network: { ...world.network, connect: sockets.connector('brokers') } },
    bootstrapServers,
    clientId: 'samsa-registry',
    ...(saslMechanism === undefined ? {} : { sasl: { mechanism: saslMechanism, authenticate: logIn } }),
  },
  network: { ...world.network, connect: sockets.connector('http') },
  address,
  authenticate,
  log: logging.logger('samsa.registry'),
})
void registry.failed.then((error) => broker.notify('failed', error))

broker.serve({
  ...sockets.events((connection) => registry.accept(connection)),
  sendSasl: (id, message) => present(exchanges.get(id), 'the login is under way').send(message),
  close: () => registry.close(),
} satisfies WorkerMethods)
