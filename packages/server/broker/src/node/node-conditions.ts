// The checks of `NodeHealth` that need the quorum, the metadata or the log directories.
import { adviceOn } from '@samsa/log'
import type { MetadataImage } from '@samsa/metadata'
import type { DiskError } from '@samsa/ports'
import type { NodeCondition } from '@samsa/protocol'
import { warning } from '@samsa/stdx'
import { condition } from '../base/node-health.ts'
import type { QuorumHost } from '../controller/quorum/quorum-host.ts'

export function* membershipConditions(
  nodeId: number,
  quorum: QuorumHost,
  image: MetadataImage,
): Generator<NodeCondition> {
  if (!quorum.hasContact) {
    const problem = `Node ${nodeId} has no contact with an active controller.`
    yield condition('quorum', warning(problem, 'Check the controllers and the network to them.'))
  }
  if (image.cluster.brokers.get(nodeId)?.fenced === true) {
    const problem = `The controller has fenced broker ${nodeId}, although it is running.`
    yield condition('fenced', warning(problem, 'If this lasts, read the logs of both.'))
  }
}

export function directoryCondition(nodeId: number, path: string, error: DiskError): NodeCondition {
  const problem = `Broker ${nodeId} has taken ${path} offline after this error: ${error.message}`
  return condition('log-directory', warning(problem, adviceOn(error)))
}
