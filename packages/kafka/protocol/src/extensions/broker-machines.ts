// DescribeCluster with tagged fields of Samsa's own, which name the machine of each broker. Other
// brokers skip unknown tags (KIP-482), and a request without the tag gets Kafka's response.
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
  },
} as const satisfies MessageSchema

const RESPONSE = {
  ...DescribeClusterResponse,
  fields: {
    ...DescribeClusterResponse.fields,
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

export const DESCRIBE_CLUSTER_WITH_MACHINES = { request: REQUEST, response: RESPONSE }
