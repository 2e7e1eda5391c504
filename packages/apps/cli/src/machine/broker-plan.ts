// One server.properties describes all brokers of a machine. The first runs with it as it is, and
// the settings of each further one follow from its position.
import { BrokerConfig, BROKERS_FOLDER } from '@samsa/config'
import type { Endpoint, Properties } from '@samsa/config'
import { SERVICES } from '@samsa/platform/setup'
import { addressText } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'

export interface PlannedBroker {
  /** What it gets as `--override`. */
  readonly changes: Properties
  readonly config: BrokerConfig
}

const DEFAULT_HTTP_LISTENER = '127.0.0.1:9404'
const LAST_PORT = 65_535

/**
 * The brokers of a machine with this number of cores, the configured one first. Throws a
 * CommandError if they cannot run together.
 */
export function planBrokers(first: BrokerConfig, cores: number): PlannedBroker[] {
  const count = first.get('broker.processes')
  if (count === 1) return [{ changes: new Map(), config: first }]
  if (!first.isBroker)
    throw new CommandError(`broker.processes=${count} needs broker in process.roles`)
  const threads = threadSettings(first, Math.floor(cores / count))
  const allChanges = Array.from(
    { length: count },
    (_, at) => new Map([...threads, ...(at === 0 ? [] : furtherSettings(first, at))]),
  )
  checkPorts(allChanges.map((changes) => changed(first, changes)))
  return allChanges.map((changes) => {
    const properties = changed(first, changes)
    const [problem] = BrokerConfig.problems(properties)
    if (problem !== undefined)
      throw new CommandError(`Broker ${properties.get('node.id')} would be invalid: ${problem}`)
    return { changes, config: new BrokerConfig(properties, process.cwd()) }
  })
}

function changed({ properties }: BrokerConfig, changes: Properties): Properties {
  return new Map([...properties, ...changes])
}

/** One core of a broker's share is for its event loop. */
function threadSettings({ properties }: BrokerConfig, cores: number): [string, string][] {
  return ['num.io.threads', 'num.network.threads']
    .filter((key) => !properties.has(key))
    .map((key) => [key, String(Math.max(1, cores - 1))])
}

/** A further broker is no controller, and runs no services. */
function furtherSettings(first: BrokerConfig, position: number): [string, string][] {
  const { properties } = first
  const idStep = first.get('broker.processes.id.step')
  const portStep = first.get('broker.processes.port.step')
  const id = String(first.nodeId + position * idStep)
  const moved = (port: number): number => (port === 0 ? 0 : port + position * portStep)
  const listeners = (endpoints: readonly Endpoint[]): string =>
    endpoints
      .map(
        ({ listenerName, host, port }) =>
          `${listenerName}://${addressText({ host, port: moved(port) })}`,
      )
      .join(',')
  const below = (directories: readonly string[]): string =>
    directories.map((path) => (path === '*' ? path : `${path}/${BROKERS_FOLDER}/${id}`)).join(',')
  const metadataLogDir = first.get('metadata.log.dir')
  const auditFile = first.get('audit.log.file')
  const ifConfigured = {
    'advertised.listeners': listeners(first.advertisedListeners),
    'early.start.listeners': first.brokerListeners
      .map(({ listenerName }) => listenerName)
      .filter((name) => first.get('early.start.listeners')?.includes(name))
      .join(','),
    'metadata.log.dir': below(metadataLogDir === null ? [] : [metadataLogDir]),
    'cordoned.log.dirs': below(first.get('cordoned.log.dirs')),
    'audit.log.file': auditFile ? `${auditFile}-${id}` : '',
    'controller.quorum.auto.join.enable': 'false',
    'balance.enable': 'false',
    ...Object.fromEntries(Object.keys(SERVICES).map((name) => [`${name}.listener`, ''])),
  }
  return [
    ['process.roles', 'broker'],
    ['node.id', id],
    // A configuration always has both names of the id.
    ['broker.id', id],
    ['listeners', listeners(first.brokerListeners)],
    ['log.dirs', below(first.get('log.dirs') ?? first.get('log.dir'))],
    [
      'http.listener',
      httpListener(properties).replace(/\d+$/, (port) => String(moved(Number(port)))),
    ],
    ...Object.entries(ifConfigured).filter(([key]) => properties.has(key)),
  ]
}

function httpListener(properties: Properties): string {
  return properties.get('http.listener')?.trim() ?? DEFAULT_HTTP_LISTENER
}

function checkPorts(brokers: readonly Properties[]): void {
  const owners = new Map<number, string | undefined>()
  for (const properties of brokers) {
    const id = properties.get('node.id')
    const addresses = [
      ...(properties.get('listeners')?.split(',') ?? []),
      ...Object.keys(SERVICES).flatMap((name) => properties.get(`${name}.listener`) ?? []),
      httpListener(properties),
    ]
    const ports = new Set(addresses.map((address) => Number(address.split(':').at(-1))))
    for (const port of ports.values().filter((number) => number > 0)) {
      if (port > LAST_PORT || owners.has(port)) {
        const reason = port > LAST_PORT ? 'does not exist' : `broker ${owners.get(port)} has`
        throw new CommandError(
          `Broker ${id} would listen on port ${port}, which ${reason}. Change broker.processes.port.step`,
        )
      }
      owners.set(port, id)
    }
  }
}
