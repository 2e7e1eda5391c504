import { once } from 'node:events'
import { connect, Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import { unsecuredToken } from '@samsa/auth'
import type { ISocketFactory, KafkaConfig } from '../../src/index.ts'
import { outcome } from './trial.ts'
import type { Row, Trial } from './trial.ts'

function withToken(trial: Trial, called?: () => void): Partial<KafkaConfig> {
  const oauthBearerProvider = async () => {
    called?.()
    return { value: unsecuredToken(new Map([['unsecuredLoginStringClaim_sub', 'a']]), Date.now()) }
  }
  return {
    brokers: [trial.broker.bootstrapServersOf('LOGIN')],
    sasl: { mechanism: 'oauthbearer', oauthBearerProvider },
  }
}

function listing(sockets: Socket[]): ISocketFactory {
  return ({ host, port, ssl, onConnect }) => {
    const socket = ssl
      ? connectTls({ host, port, ...ssl }, onConnect)
      : connect({ host, port }, onConnect)
    sockets.push(socket)
    return socket
  }
}

export const connectionRows: Row[] = [
  ...(['producer', 'consumer', 'admin'] as const).map((kind): Row => ({
    title: `${kind}: repeated and concurrent calls of connect and disconnect`,
    options: { KafkaConfig: 'socketFactory' },
    async observe(trial) {
      const sockets: Socket[] = []
      const kafka = trial.kafka({ socketFactory: listing(sockets) })
      const client = kafka[kind]({ groupId: 'g', retry: {} })
      const counts = []
      for (let round = 0; round < 2; round++) {
        await client.connect()
        await Promise.all([client.connect(), client.connect()])
        counts.push(sockets.length)
        await Promise.all([client.disconnect(), client.disconnect()])
        await client.disconnect()
        for (const socket of sockets) if (!socket.closed) await once(socket, 'close')
      }
      return counts
    },
    expected: [1, 2],
  })),
  {
    title: 'the function for the brokers is asked again when its broker does not respond',
    options: { KafkaConfig: 'brokers clientId' },
    async observe(trial) {
      const stale = [['127.0.0.1:1']]
      await trial.admin({ brokers: () => stale.pop() ?? [trial.broker.bootstrapServers] })
      return trial.sent('ApiVersions').length > 0
    },
    expected: true,
  },
  {
    title: 'TLS, also through a socket factory',
    options: { KafkaConfig: 'ssl socketFactory' },
    async observe(trial) {
      const sockets: Socket[] = []
      const config = { brokers: [trial.broker.bootstrapServersOf('SSL')], retry: { retries: 0 } }
      const ssl = { rejectUnauthorized: false }
      const producer = await trial.producer({}, { ...config, ssl, socketFactory: listing(sockets) })
      await producer.send(trial.record)
      return [
        sockets.length > 0,
        await outcome(trial.admin({ ...config, ssl })),
        await outcome(trial.admin({ ...config, ssl: true })),
      ]
    },
    expected: [true, 'ok', 'KafkaJSNumberOfRetriesExceeded 0'],
  },
  {
    title: "connect retries as the Kafka's options say, and its timeout does not grow",
    options: { KafkaConfig: 'connectionTimeout retry' },
    async observe(trial) {
      let attempts = 0
      const socketFactory = () => {
        attempts++
        return new Socket()
      }
      const retry = { retries: 12, initialRetryTime: 1, multiplier: 1 }
      const startedMs = performance.now()
      const result = await outcome(
        trial.producer({ retry: { retries: 1 } }, { socketFactory, connectionTimeout: 20, retry }),
      )
      return [result, attempts, performance.now() - startedMs < 10_000]
    },
    expected: ['KafkaJSNumberOfRetriesExceeded 12', 13, true],
  },
  ...[undefined, 59_900].map((reauthenticationThreshold): Row => ({
    title: `a session of a minute with a threshold of ${reauthenticationThreshold}`,
    options: { KafkaConfig: 'sasl reauthenticationThreshold' },
    async observe(trial) {
      let tokens = 0
      const admin = await trial.admin({
        ...withToken(trial, () => tokens++),
        ...(reauthenticationThreshold && { reauthenticationThreshold }),
      })
      await sleep(150)
      await admin.listTopics()
      return tokens > 1
    },
    expected: reauthenticationThreshold !== undefined,
  })),
  {
    title: 'a connect does not wait for a slow authentication',
    options: { KafkaConfig: 'authenticationTimeout' },
    async observe(trial) {
      const sockets: Socket[] = []
      // The response to the token is read six seconds late.
      const stall = () => {
        const socket = sockets.at(-1)?.pause()
        setTimeout(() => socket?.resume(), 6000)
      }
      return await outcome(
        trial.admin({
          ...withToken(trial, stall),
          socketFactory: listing(sockets),
          connectionTimeout: 2000,
          authenticationTimeout: 100,
          retry: { retries: 0 },
        }),
      )
    },
    expected: 'ok',
    ours: 'KafkaJSNumberOfRetriesExceeded 0',
  },
  ...[true, false].map((enforceRequestTimeout): Row => ({
    title: `a slow response with enforceRequestTimeout: ${enforceRequestTimeout}`,
    options: { KafkaConfig: 'requestTimeout enforceRequestTimeout' },
    async observe(trial) {
      const producer = await trial.producer({}, { requestTimeout: 2000, enforceRequestTimeout })
      let timeouts = 0
      producer.on(producer.events.REQUEST_TIMEOUT, () => timeouts++)
      trial.broker.faults.delay('Produce', { clientId: trial.name, ms: 3000 })
      await producer.send({ ...trial.record, timeout: 30_000 })
      return [trial.sent('Produce').length, timeouts]
    },
    expected: enforceRequestTimeout ? [2, 1] : [1, 0],
  })),
  {
    title: 'a failed connection is logged as an error',
    options: { KafkaConfig: 'logLevel logCreator' },
    async observe(trial) {
      const entries = new Set<string>()
      for (const logLevel of [0, 1] as const)
        await outcome(
          trial.admin({
            brokers: ['127.0.0.1:1'],
            retry: { retries: 0 },
            logLevel,
            logCreator:
              () =>
              ({ label }) =>
                void entries.add(`${logLevel} ${label}`),
          }),
        )
      return [...entries]
    },
    expected: ['1 ERROR'],
  },
]
