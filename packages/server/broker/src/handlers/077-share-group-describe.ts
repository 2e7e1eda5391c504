import { apis } from '@samsa/protocol'
import type { DescribedShareGroup } from '@samsa/group'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { describeEachGroup } from './group-descriptions.ts'

/** 1 KIP-932 */
export const shareGroupDescribe = brokerHandler(apis.ShareGroupDescribe, {
  needs: [eachOf('Group', 'Describe'), eachOf('Topic', 'Describe')],
  handle: (context, request, call) =>
    describeEachGroup<DescribedShareGroup>(context, request, call, {
      isEnabled: context.shares.isEnabled,
      describe: (shard, nowMs, groupIds, to) => shard.describeShareGroups(nowMs, groupIds, to),
      topicsOf: ({ members = [] }) =>
        members
          .flatMap((member) => member.assignment?.topicPartitions ?? [])
          .map(({ topicName = '' }) => topicName),
      hiddenMessage:
        'The group has described topic(s) that the client is not authorized to describe.',
      reply: (groups) => call.reply({ groups }),
    }),
})
