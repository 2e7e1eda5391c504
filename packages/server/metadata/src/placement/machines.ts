// A broker's registration has no field for its machine. So `broker.machine` travels as the name of
// a supported feature, which any controller stores.
import { machinesByHost } from '@samsa/health'
import type { MetadataImage, VersionRange } from '../image/metadata-image.ts'

const FEATURE_PREFIX = 'samsa.machine '

/** What a broker with this `broker.machine` adds to the features of its registration. */
export function machineFeatures(machine: string | undefined): [string, VersionRange][] {
  return machine ? [[FEATURE_PREFIX + machine, { min: 0, max: 1 }]] : []
}

/** The machine of each registered broker: the one that it names, or else by its hosts. */
export function machinesOf({ cluster }: MetadataImage): Map<number, string> {
  const brokers = [...cluster.brokers.values()]
  const machines = machinesByHost(
    new Map(brokers.map(({ id, listeners }) => [id, listeners.map(({ host }) => host)])),
  )
  for (const { id, supportedFeatures } of brokers) {
    const named = supportedFeatures.keys().find((name) => name.startsWith(FEATURE_PREFIX))
    if (named !== undefined) machines.set(id, named.slice(FEATURE_PREFIX.length))
  }
  return machines
}
