import { apis } from '@samsa/protocol'
import type { Input, OffsetDeleteRequest, OffsetDeleteResponse } from '@samsa/protocol'
import { pushAll } from '@samsa/stdx'
import { LATER } from '../requests/api-handler.ts'
import { eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'

type DeleteBody = Input<typeof OffsetDeleteResponse>
type Mutable<T> = { -readonly [K in keyof T]: T[K] }
type DeletedTopic = NonNullable<DeleteBody['topics']>[number]

export const offsetDelete = brokerHandler(apis.OffsetDelete, {
  needs: [one('Group', 'Delete', ({ groupId }) => groupId), eachOf('Topic', 'Read')],
  handle(context, request, call) {
    const { groupId } = request
    if (groupId === '') return { errorCode: code.INVALID_GROUP_ID }
    const rejected: DeletedTopic[] = []
    const topics: OffsetDeleteRequest['topics'] = []
    for (const { name, partitions } of request.topics) {
      const isAllowed = call.access.allows('Read', 'Topic', name)
      const { valid, invalid } = Object.groupBy(partitions, ({ partitionIndex }) =>
        isAllowed && context.metadata.contains(name, partitionIndex) ? 'valid' : 'invalid',
      )
      if (valid !== undefined) topics.push({ name, partitions: valid })
      if (invalid === undefined) continue
      const errorCode = isAllowed
        ? code.UNKNOWN_TOPIC_OR_PARTITION
        : code.TOPIC_AUTHORIZATION_FAILED
      rejected.push({
        name,
        partitions: invalid.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
      })
    }
    const error = context.groups.ask(groupId, (shard, nowMs) =>
      shard.deleteOffsets(nowMs, {
        request: { groupId, topics },
        to: (body) => call.reply(merge(rejected, body)),
      }),
    )
    return error === 0 ? LATER : { errorCode: error }
  },
})

/** Adds the rejected partitions to the response, unless that has a top-level error. */
function merge(rejected: readonly DeletedTopic[], body: DeleteBody): DeleteBody {
  if ((body.errorCode ?? 0) !== 0 || rejected.length === 0) return body
  const merged = new Map<string, Mutable<NonNullable<DeletedTopic['partitions']>>>()
  for (const { name = '', partitions = [] } of [...rejected, ...(body.topics ?? [])]) {
    const before = merged.get(name)
    if (before === undefined) merged.set(name, [...partitions])
    else pushAll(before, partitions)
  }
  return { ...body, topics: Array.from(merged, ([name, partitions]) => ({ name, partitions })) }
}
