// DescribeCluster with tagged fields of Samsa's own: the machine of each broker, and the events in
// the journal of the broker that responds. Other brokers skip unknown tags (KIP-482), and a request
// without the tags gets Kafka's response.
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from '../messages/060-describe-cluster.ts'
import type { MessageSchema } from '../schema/message.ts'

const REQUEST = {
  ...DescribeClusterRequest,
  fields: {
    ...DescribeClusterRequest.fields,
    includeMachines: { type: 'bool', versions: '0+', tag: 10_000, taggedVersions: '0+' },
    /** At most one. */
    eventQueries: {
      type: '[]EventQuery',
      versions: '0+',
      tag: 10_001,
      taggedVersions: '0+',
      fields: {
        /** -1 asks for the newest events; otherwise for the oldest ones behind this position. */
        afterPosition: { type: 'int64', versions: '0+' },
        limit: { type: 'int32', versions: '0+' },
        fromMs: { type: 'int64', versions: '0+' },
        toMs: { type: 'int64', versions: '0+' },
        kinds: { type: '[]string', versions: '0+' },
        topic: { type: 'string', versions: '0+', nullableVersions: '0+' },
        group: { type: 'string', versions: '0+', nullableVersions: '0+' },
        /** -1: any. */
        broker: { type: 'int32', versions: '0+' },
      },
    },
  },
} as const satisfies MessageSchema

const RESPONSE = {
  ...DescribeClusterResponse,
  fields: {
    ...DescribeClusterResponse.fields,
    eventPages: {
      type: '[]EventPage',
      versions: '0+',
      tag: 10_001,
      taggedVersions: '0+',
      fields: {
        /** A JSON array of `ClusterEvent`, the oldest first. */
        events: { type: 'bytes', versions: '0+' },
        /** The `afterPosition` for the events that follow. */
        position: { type: 'int64', versions: '0+' },
        hasMore: { type: 'bool', versions: '0+' },
        /** The journal has dropped events up to this time that the query asks for; -1 if none. */
        droppedUntilMs: { type: 'int64', versions: '0+' },
      },
    },
    machines: {
      type: '[]BrokerMachine',
      versions: '0+',
      tag: 10_000,
      taggedVersions: '0+',
      fields: {
        brokerId: { type: 'int32', versions: '0+', entityType: 'brokerId' },
        machine: { type: 'string', versions: '0+' },
      },
    },
  },
} as const satisfies MessageSchema

export const DESCRIBE_CLUSTER_WITH_DETAILS = { request: REQUEST, response: RESPONSE }
