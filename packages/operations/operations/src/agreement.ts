// Which of the views of a survey describe the same cluster.
import type { QuorumInfo } from '@samsa/client'
import { critical, warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { addressText } from '@samsa/stdx'
import { reasonOfFailure } from '@samsa/wire'
import type { NodeView, Survey } from './node-views.ts'

export interface Agreement {
  /** The views of the cluster to which most of the given addresses belong, or else the first. */
  readonly views: readonly [NodeView, ...NodeView[]]
  /** Given addresses that belong to another cluster. */
  readonly contradictions: readonly Finding[]
  /** Given addresses that do not respond, and are not those of a broker of the cluster. */
  readonly unknowns: readonly Finding[]
}

export function compareViews({ views: all, silences }: Survey): Agreement {
  const given = all.filter(({ isGiven }) => isGiven)
  const support = (view: NodeView): number =>
    given.filter((other) => difference(view, other) === undefined).length
  // A view without a quorum would agree with both halves of a split cluster.
  const candidates = given.filter((view) => !(view.quorum instanceof Error))
  const [reference = all[0]] = (candidates.length > 0 ? candidates : given).sort(
    (a, b) => support(b) - support(a),
  )
  const others = all.filter((view) => view !== reference && !difference(reference, view))
  const brokers = new Set(reference.description.nodes.map(addressText))
  return {
    views: [reference, ...others],
    contradictions: all
      .filter(({ isGiven, address }) => isGiven || brokers.has(address))
      .flatMap((view) => difference(reference, view) ?? []),
    unknowns: silences
      .filter(({ isGiven, address }) => isGiven && !brokers.has(address))
      .map(({ address, error }) =>
        warning(
          `The address ${address} was given, but no broker responds there: ${reasonOfFailure(error)}.`,
          'No broker of this cluster advertises it. Remove it from the bootstrap servers, or start its node.',
        ),
      ),
  }
}

function difference(a: NodeView, b: NodeView): Finding | undefined {
  const [idOfA, idOfB] = [a.description.clusterId, b.description.clusterId]
  if (idOfA !== idOfB) {
    return critical(
      `The addresses belong to different clusters: ${a.address} to ${idOfA}, and ${b.address} to ${idOfB}. A client uses whichever responds first.`,
      'Correct the bootstrap servers, or the name that leads to the wrong machine. A node that was formatted with another cluster id is a cluster of its own.',
    )
  }
  if (a.quorum instanceof Error || b.quorum instanceof Error) return undefined
  if (isSameQuorum(a.quorum, b.quorum)) return undefined
  return critical(
    `${a.address} and ${b.address} have the same cluster id, but separate quorums, led by controllers ${a.quorum.leaderId} and ${b.quorum.leaderId}. They are two clusters with different data.`,
    'This happens if several nodes are formatted with --standalone. Stop the clients, copy the records that you need, and let the nodes of one side join the other with empty disks.',
  )
}

/** Two responses of one quorum share a voter, and never name two leaders for one epoch. */
function isSameQuorum(a: QuorumInfo, b: QuorumInfo): boolean {
  if (a.leaderEpoch === b.leaderEpoch && a.leaderId !== b.leaderId) return false
  return !votersOf(a).isDisjointFrom(votersOf(b))
}

/** The voters of a static quorum have no directory ids. */
function votersOf({ voters, nodes }: QuorumInfo): Set<string> {
  return new Set(
    voters.map(({ replicaId, replicaDirectoryId }) =>
      [replicaId, replicaDirectoryId, nodes.get(replicaId)?.map(addressText)].join(' '),
    ),
  )
}
