import { mapValues } from '@samsa/stdx'
import type { Manifest, Strings } from '../kubernetes/objects.ts'
import { PORTS, roleLabel } from './names.ts'
import type { Names } from './names.ts'
import type { KafkaSpec, Listener } from './spec.ts'

export interface Broker {
  readonly id: number
  readonly podName: string
}

/** The nodes must find each other before they are ready. */
const HEADLESS = { clusterIP: 'None', publishNotReadyAddresses: true }

export function services(names: Names, spec: KafkaSpec, brokers: readonly Broker[]): Manifest[] {
  const nodes = names.selector('node')
  const ofRole = (role: string): Strings => ({ ...nodes, [roleLabel(role)]: 'true' })
  const service = (suffix: string, content: object, annotations?: Strings): Manifest => ({
    kind: 'Service',
    metadata: { ...names.metadata(suffix), annotations },
    spec: content,
  })
  const controller = { name: 'controller', port: PORTS.controller }
  const internal = [
    { name: 'replication', port: PORTS.replication },
    ...spec.listeners.filter(({ type }) => type === 'internal'),
  ]
  const connect = {
    ...HEADLESS,
    selector: names.selector('connect'),
    ports: ports([{ name: 'connect', port: PORTS.connect }]),
  }
  return [
    service('kafka-bootstrap', { selector: ofRole('broker'), ports: ports(internal) }),
    service('kafka-brokers', {
      ...HEADLESS,
      selector: nodes,
      ports: ports([controller, ...internal]),
    }),
    service('kafka-controllers', {
      ...HEADLESS,
      selector: ofRole('controller'),
      ports: ports([controller]),
    }),
    ...(spec.connect === undefined ? [] : [service('connect', connect)]),
    ...spec.listeners.filter(isExternal).flatMap((listener) => {
      const { name, configuration: { bootstrapHost = '', annotations = {} } = {} } = listener
      const common = {
        type: listener.type === 'loadbalancer' ? 'LoadBalancer' : 'ClusterIP',
        ports: ports([listener]),
      }
      const forHost = (host: string): Strings =>
        mapValues(annotations, (value) => value.replaceAll('{host}', host))
      return [
        service(
          `kafka-${name}-bootstrap`,
          { ...common, selector: ofRole('broker') },
          forHost(bootstrapHost),
        ),
        ...brokers.map(({ id, podName }) => {
          const selector = { ...nodes, 'statefulset.kubernetes.io/pod-name': podName }
          const host = externalHost(listener, id) ?? ''
          return service(
            `kafka-${name}-${id}`,
            { ...common, publishNotReadyAddresses: true, selector },
            forHost(host),
          )
        }),
      ]
    }),
  ]
}

/**
 * Service meshes take the protocol from these two fields. Otherwise they wait for the first bytes
 * to guess it.
 */
function ports(listeners: readonly Pick<Listener, 'name' | 'port'>[]): object[] {
  return listeners.map(({ name, port }) => ({
    name: `tcp-${name}`,
    port,
    protocol: 'TCP',
    appProtocol: 'tcp',
  }))
}

function isExternal({ type }: Listener): boolean {
  return type !== 'internal'
}

export function externalHost(
  { configuration }: Pick<Listener, 'configuration'>,
  id: number | string,
): string | undefined {
  return configuration?.advertisedHostTemplate?.replaceAll('{nodeId}', () => String(id))
}

export function externalHosts(
  listeners: readonly Listener[],
  brokerIds: readonly number[],
): string[] {
  return listeners
    .flatMap((listener) => [
      listener.configuration?.bootstrapHost,
      ...brokerIds.map((id) => externalHost(listener, id)),
    ])
    .filter((host) => host !== undefined)
}

export function bootstrapServers(names: Names, { port, configuration }: Listener): string {
  return `${configuration?.bootstrapHost ?? names.host('kafka-bootstrap')}:${port}`
}
