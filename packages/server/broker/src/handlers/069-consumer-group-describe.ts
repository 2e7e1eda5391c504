import type { DescribedConsumerGroup } from '@samsa/group'
import { apis } from '@samsa/protocol'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { describeEachGroup } from './group-descriptions.ts'
import { isConsumerProtocolEnabled } from './consumer-protocol.ts'

/** 0 KIP-848 · 1 the type of each member (KIP-1099) */
export const consumerGroupDescribe = brokerHandler(apis.ConsumerGroupDescribe, {
  needs: [eachOf('Group', 'Describe'), eachOf('Topic', 'Describe')],
  handle: (context, request, call) =>
    describeEachGroup<DescribedConsumerGroup>(context, request, call, {
      isEnabled: isConsumerProtocolEnabled(context),
      describe: (shard, nowMs, groupIds, to) => shard.describeConsumerGroups(nowMs, groupIds, to),
      topicsOf: ({ members = [] }) =>
        members
          .flatMap((member) => [member.assignment, member.targetAssignment])
          .flatMap((assignment) => assignment?.topicPartitions ?? [])
          .map(({ topicName = '' }) => topicName),
      hiddenMessage:
        'The group has described topic(s) that the client is not authorized to describe.',
      reply: (groups) => call.reply({ groups }),
    }),
})
