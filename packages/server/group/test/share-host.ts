import { defaultGroupSettings } from '../src/group-settings.ts'
import type { ShareHeartbeat } from '../src/share/heartbeat.ts'
import { ScriptedHost } from './scripted-host.ts'

/** A coordinator of the share group `g`, with the topic `jobs` of two partitions. */
export class ShareHost extends ScriptedHost {
  constructor() {
    super({ ...defaultGroupSettings, share: { ...defaultGroupSettings.share, maxSize: 3 } })
    this.setTopic('jobs', 2)
  }

  /** The error code, or the member epoch and the partitions. */
  beat(
    memberId: string,
    memberEpoch: number,
    subscribedTopicNames: string[] | null = ['jobs'],
  ): unknown {
    let result: unknown
    const to: ShareHeartbeat['to'] = (body) => {
      result = body.errorCode ?? [
        body.memberEpoch,
        body.assignment?.topicPartitions?.flatMap(({ partitions }) => partitions),
      ]
    }
    this.advance(1000)
    const request = { groupId: 'g', memberId, memberEpoch, rackId: null, subscribedTopicNames }
    this.perform(
      this.shard.heartbeatOfShareMember(this.nowMs, {
        request,
        clientId: 'c',
        clientHost: '/h',
        to,
      }),
    )
    return result
  }

  /** Responds to the requests to share coordinators, and returns them. */
  respond(errorCode = 0): string[] {
    return this.stateRequests.splice(0).map((request) => {
      const failures =
        errorCode === 0
          ? []
          : request.partitions.map((partition) => ({ ...partition, errorCode, errorMessage: null }))
      this.perform(request.done(this.nowMs, failures))
      return `${request.do} ${request.partitions.map(({ partition, startOffset }) => `${partition}@${startOffset}`).join(' ')}`
    })
  }

  delete(stateError = 0): number | undefined {
    let errorCode: number | undefined
    this.perform(
      this.shard.deleteGroups(this.nowMs, ['g'], ([result]) => (errorCode = result?.errorCode)),
    )
    this.respond(stateError)
    return errorCode
  }
}
