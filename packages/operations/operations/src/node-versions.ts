import { note } from '@samsa/health'
import type { Finding } from '@samsa/health'
import type { PeerSoftware } from '@samsa/protocol'
import type { ClusterState } from './cluster-state.ts'

const APACHE_KAFKA = 'Apache Kafka'

/**
 * By node id: `Samsa 0.1.0`, `Samsa (older)` for one that cannot say its version, or `Apache Kafka`
 * for any other broker. It lacks the nodes that are down, and those standby controllers without a
 * broker that the active controller does not describe.
 */
export function nodeVersions(state: ClusterState): Map<number, string> {
  const { brokers, controllers = [], reports = [] } = state
  const versions = new Map<number, string>()
  for (const voter of reports.flatMap(({ voters }) => voters))
    if (controllers.some(({ id, state: role }) => id === voter.nodeId && role !== 'down'))
      versions.set(voter.nodeId, describePeer(voter))
  const responders = [
    ...brokers.filter(({ directories }) => directories.length > 0),
    ...controllers.filter(({ state: role }) => role === 'active'),
  ]
  for (const { id } of responders) versions.set(id, APACHE_KAFKA)
  for (const { nodeId, version } of reports) versions.set(nodeId, `Samsa ${version || '(older)'}`)
  return versions
}

function describePeer({ name, version }: PeerSoftware): string {
  return name === 'samsa' ? `Samsa ${version}` : APACHE_KAFKA
}

/** A note if the nodes differ, as they do during an upgrade. */
export function* versionFindings(state: ClusterState): Generator<Finding> {
  const nodes = [...nodeVersions(state)].sort(([a], [b]) => a - b)
  const groups = Map.groupBy(nodes, ([, version]) => version)
  if (groups.size < 2) return
  const parts = Array.from(
    groups,
    ([version, some]) => `${version} on ${some.map(([id]) => id).join(', ')}`,
  )
  yield note(
    `The nodes run different versions: ${parts.join('; ')}.`,
    'Finish the rolling restart before you use a new feature. See "Rolling restart and upgrade" in docs/operate/cluster.md.',
  )
}
