import { loadWorkerTools, startWorker } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { addressText } from '@samsa/stdx'
import { defaultsOf } from '../../connect/worker-defaults.ts'
import { CONNECT_GROUP } from '../catalog.ts'
import type { NodeFacts } from '../node-facts.ts'
import { endpointOf } from './service.ts'
import type { Service, ServiceContext } from './service.ts'

const SMALL_WORKER: Properties = {
  'offset.storage.partitions': '1',
  'status.storage.partitions': '1',
  // After a crash the worker waits for the end of its old session, and must not also wait for that member to return.
  'scheduled.rebalance.max.delay.ms': '0',
}

export async function start({ broker, facts, properties: given }: ServiceContext): Promise<Service> {
  const { blameConnector } = await loadWorkerTools()
  // Any other error ends this thread, and the node starts a new one.
  process.removeAllListeners('uncaughtException').on('uncaughtException', (error) => {
    if (!blameConnector(error)) throw error
  })
  const { address, allowedHosts } = endpointOf(facts, 'connect')
  const opened = Promise.withResolvers<NonNullable<Service['accept']>>()
  const worker = await startWorker({
    mode: 'distributed',
    properties: {
      ...defaultsOf(given['group.id'] ?? CONNECT_GROUP, given),
      ...SMALL_WORKER,
      ...(!('bootstrap.servers' in given) && connectionOf(facts, given)),
      'connector.file.access': String(facts.hasLogins),
      ...given,
    },
    authenticate: broker.authenticate,
    logging: broker.logging,
    hosted: {
      endpoint: address,
      allowedHosts,
      hasAuthentication: facts.hasLogins,
      connect: broker.sockets.connector('http'),
      open: opened.resolve,
    },
  })
  return { accept: await opened.promise, failed: worker.failed, close: () => worker.stop() }
}

/** Tasks create their own clients, so they need the identity of the node as Kafka's keys. */
function connectionOf({ forBrokers }: NodeFacts, given: Properties): Properties {
  const { protocol, ssl } = forBrokers
  if (protocol.startsWith('SASL') && !('sasl.mechanism' in given))
    throw new Error('The brokers need a login: set connect.sasl.mechanism, connect.sasl.username and connect.sasl.password')
  const stores = Object.entries(protocol.endsWith('SSL') ? ssl : {})
    .filter(([name, value]) => /^ssl(Key|Trust|Endpoint)/.test(name) && value !== undefined)
    .map(([name, value]) => [name.replaceAll(/[A-Z]/g, '.$&').toLowerCase(), String(value)])
  return { 'bootstrap.servers': addressText(forBrokers), 'security.protocol': protocol, ...Object.fromEntries(stores) }
}
