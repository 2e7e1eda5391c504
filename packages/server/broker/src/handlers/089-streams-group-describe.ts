import type { DescribedStreamsGroup } from '@samsa/group'
import { apis } from '@samsa/protocol'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { describeEachGroup } from './group-descriptions.ts'
import { isStreamsProtocolEnabled, topicsOfTopology } from './streams-protocol.ts'

/** 0 KIP-1071 · 1 topology description (KIP-1331), assignor (KIP-1357) */
export const streamsGroupDescribe = brokerHandler(apis.StreamsGroupDescribe, {
  needs: [eachOf('Group', 'Describe'), eachOf('Topic', 'Describe')],
  handle: (context, request, call) =>
    describeEachGroup<DescribedStreamsGroup>(context, request, call, {
      isEnabled: isStreamsProtocolEnabled(context),
      describe: (shard, nowMs, groupIds, to) =>
        shard.describeStreamsGroups(nowMs, groupIds, request.includeTopologyDescription, to),
      topicsOf: ({ topology }) => topicsOfTopology(topology),
      hiddenMessage:
        'The described group uses topics that the client is not authorized to describe.',
      reply: (groups) => call.reply({ groups }),
    }),
})
