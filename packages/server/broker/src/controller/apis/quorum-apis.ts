import {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
  DESCRIBE_QUORUM_WITH_REPORT,
  DescribeQuorumResponse,
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from '@samsa/protocol'
import { cluster } from '../../security/authorization/needs.ts'
import { code } from '../../base/error-codes.ts'
import type { ControllerApi } from '../controller-channel.ts'
import { wholeError } from '../../base/request-error.ts'

/** The replica of the metadata log decides; here are the rights that a caller needs. */
export const describeQuorumApi: ControllerApi<
  typeof DESCRIBE_QUORUM_WITH_REPORT.request,
  typeof DESCRIBE_QUORUM_WITH_REPORT.response
> = {
  ...DESCRIBE_QUORUM_WITH_REPORT,
  needs: [cluster('Describe')],
  errorResponse: (_body, error) => wholeError(DescribeQuorumResponse, error),
  serve(controller, { apiVersion, direct }, body, done) {
    controller.replicaRequest({ api: 'DescribeQuorum', apiVersion, body }, (reply) => {
      if (reply.api !== 'DescribeQuorum') return done(undefined)
      const quorum = reply.body.topics?.[0]?.partitions?.[0]
      // A broker of Apache Kafka forwards to the same controller until an envelope returns
      // NOT_CONTROLLER.
      const isFollower = quorum?.errorCode === code.NOT_LEADER_OR_FOLLOWER
      if (isFollower && direct !== true) return done(undefined)
      const voterIds = quorum?.currentVoters?.flatMap(({ replicaId }) => replicaId ?? [])
      done({ ...reply.body, reports: body.wantsReport ? [controller.health.report(voterIds)] : [] })
    })
  },
}

export const addRaftVoterApi: ControllerApi<
  typeof AddRaftVoterRequest,
  typeof AddRaftVoterResponse
> = {
  request: AddRaftVoterRequest,
  response: AddRaftVoterResponse,
  needs: [cluster('Alter')],
  errorResponse: (_body, error) => wholeError(AddRaftVoterResponse, error),
  serve(controller, { apiVersion }, body, done) {
    controller.replicaRequest({ api: 'AddRaftVoter', apiVersion, body }, (reply) => {
      done(reply.api === 'AddRaftVoter' ? reply.body : undefined)
    })
  },
}

export const removeRaftVoterApi: ControllerApi<
  typeof RemoveRaftVoterRequest,
  typeof RemoveRaftVoterResponse
> = {
  request: RemoveRaftVoterRequest,
  response: RemoveRaftVoterResponse,
  needs: [cluster('Alter')],
  errorResponse: (_body, error) => wholeError(RemoveRaftVoterResponse, error),
  serve(controller, { apiVersion }, body, done) {
    controller.replicaRequest({ api: 'RemoveRaftVoter', apiVersion, body }, (reply) => {
      done(reply.api === 'RemoveRaftVoter' ? reply.body : undefined)
    })
  },
}
