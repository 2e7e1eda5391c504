import { apis } from '@samsa/protocol'
import { cluster } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { cordonedPaths } from '../replicas/partitions/cordoned-directories.ts'

/** The limit for the name of a future log's folder. */
const MAX_FOLDER_LENGTH = 255
const FUTURE_SUFFIX_LENGTH = '.00000000000000000000000000000000-future'.length

/** 1 throttled after responding · 2 flexible (KIP-113). */
export const alterReplicaLogDirs = brokerHandler(apis.AlterReplicaLogDirs, {
  needs: [cluster('Alter')],
  errorResponse: ({ dirs }, { errorCode }) => ({
    results: dirs.flatMap(({ topics }) =>
      topics.map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
    ),
  }),
  handle(context, request) {
    const results = new Map<string, { partitionIndex: number; errorCode: number }[]>()
    for (const { path, topics } of request.dirs) {
      for (const { name, partitions } of topics) {
        const outcomes = results.get(name) ?? []
        results.set(name, outcomes)
        for (const index of partitions)
          outcomes.push({ partitionIndex: index, errorCode: move(context, name, index, path) })
      }
    }
    return {
      results: Array.from(results, ([topicName, partitions]) => ({ topicName, partitions })),
    }
  },
})

function move(context: BrokerContext, topic: string, index: number, path: string): number {
  if (`${topic}-${index}`.length + FUTURE_SUFFIX_LENGTH > MAX_FOLDER_LENGTH)
    return code.INVALID_TOPIC_EXCEPTION
  const directory = context.store.directoryByPath(path)
  if (directory === undefined) return code.LOG_DIR_NOT_FOUND
  if (directory.isOffline) return code.KAFKA_STORAGE_ERROR
  if (cordonedPaths(context.config).has(path)) return code.INVALID_REPLICA_ASSIGNMENT
  const partition = context.partitions.get(topic, index)
  if (partition === undefined) {
    context.logMoves.prefer(topic, index, directory)
    return context.metadata.contains(topic, index)
      ? code.REPLICA_NOT_AVAILABLE
      : code.UNKNOWN_TOPIC_OR_PARTITION
  }
  if (partition.log === undefined || partition.log.isOffline) return code.KAFKA_STORAGE_ERROR
  return context.logMoves.start(partition, partition.log, directory)
}
