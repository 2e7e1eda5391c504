import type { LogDirectoryState, PartitionLog } from '@samsa/log'
import { DESCRIBE_LOG_DIRS_WITH_REPORT } from '@samsa/protocol'
import type { DescribeLogDirsResponse, Input, Message } from '@samsa/protocol'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import { cluster } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { shownCordonedPaths } from '../replicas/partitions/cordoned-directories.ts'

const MAX_DAMAGED_RANGES = 100

/**
 * 1 throttled after responding · 2 flexible · 3 error code · 4 volume sizes (KIP-827) · 5 cordoned
 * directories (KIP-1066).
 */
export const describeLogDirs = brokerHandler(DESCRIBE_LOG_DIRS_WITH_REPORT, {
  needs: [cluster('Describe')],
  handle: (context, request, call) => respondInTurns(context, call, describeAll(context, request)),
})

type Api = typeof DESCRIBE_LOG_DIRS_WITH_REPORT

function* describeAll(
  context: BrokerContext,
  request: Message<Api['request']>,
): Generator<void, Input<Api['response']>> {
  const asked =
    request.topics === null
      ? undefined
      : new Set(
          request.topics.flatMap(({ topic, partitions }) =>
            partitions.map((partition) => `${topic}-${partition}`),
          ),
        )
  const cordoned = shownCordonedPaths(context.config, context.metadata.image)
  const logs = Array.from(context.store.logs())
  const results: Result[] = []
  for (const directory of context.store.directories)
    results.push(yield* describe(context, directory, logs, asked, cordoned))
  const damagedRanges = []
  for (const log of logs) {
    const { directory: logDir, topic, partition } = log
    for (const { firstOffset, nextOffset, isLost } of context.store.integrity.damageOf(log))
      damagedRanges.push({ logDir, topic, partition, firstOffset, nextOffset, isLost })
    yield
  }
  const reports = request.wantsReport ? [context.health.report()] : []
  return { results, damagedRanges: damagedRanges.slice(0, MAX_DAMAGED_RANGES), reports }
}

type Result = NonNullable<NonNullable<Input<typeof DescribeLogDirsResponse>['results']>[number]>
type PartitionResult = NonNullable<
  NonNullable<NonNullable<Result['topics']>[number]['partitions']>[number]
>

function* describe(
  context: BrokerContext,
  directory: LogDirectoryState,
  logs: readonly PartitionLog[],
  asked: ReadonlySet<string> | undefined,
  cordoned: ReadonlySet<string>,
): Generator<void, Result> {
  if (directory.isOffline) return { errorCode: code.KAFKA_STORAGE_ERROR, logDir: directory.path }
  const byTopic = new Map<string, PartitionResult[]>()
  for (const log of logs) {
    yield
    if (log.directory !== directory.path) continue
    if (asked !== undefined && !asked.has(`${log.topic}-${log.partition}`)) continue
    let partitions = byTopic.get(log.topic)
    if (partitions === undefined) byTopic.set(log.topic, (partitions = []))
    partitions.push({
      partitionIndex: log.partition,
      partitionSize: log.sizeInBytes,
      offsetLag: computeLag(context, log),
      isFutureKey: log.isFuture,
    })
  }
  const usage = context.store.usage(directory)
  return {
    errorCode: 0,
    logDir: directory.path,
    topics: Array.from(byTopic, ([name, partitions]) => ({ name, partitions })),
    totalBytes: usage?.totalBytes ?? -1,
    usableBytes: usage?.usableBytes ?? -1,
    isCordoned: cordoned.has(directory.path),
  }
}

/** The lag of a replica behind the high watermark, or of a future log behind the current one. */
function computeLag(context: BrokerContext, log: PartitionLog): number {
  const current = context.store.log(log.topic, log.partition)
  if (current === undefined) return -1
  const lag = log.isFuture
    ? current.logEndOffset - log.logEndOffset
    : current.highWatermark - log.logEndOffset
  return log.isFuture ? lag : Math.max(lag, 0)
}
