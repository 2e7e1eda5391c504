// BrokerHeartbeat with tagged fields of Samsa's own. A broker cannot reject a replica or the records
// of its leader, so the controller and the leaders must know when its heap is full. It also reports
// other brokers that seem to be dead, and its slow disks. Nodes of Apache Kafka skip unknown tags
// (KIP-482).
import {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
} from '../messages/063-broker-heartbeat.ts'
import type { Message, MessageSchema } from '../schema/message.ts'

const TAGGED = { versions: '0+', taggedVersions: '0+' } as const

export const EXTENDED_HEARTBEAT = {
  request: {
    ...BrokerHeartbeatRequest,
    fields: {
      ...BrokerHeartbeatRequest.fields,
      /** By how much the heap may grow until the broker sheds load. -1: unknown. */
      heapRoomBytes: { ...TAGGED, tag: 10_000, type: 'int64', default: -1 },
      /** The brokers that have refused the sender's connections for `fast.failover.delay.ms`. */
      refusingBrokers: {
        ...TAGGED,
        tag: 10_001,
        type: '[]RefusingBroker',
        fields: {
          brokerId: { type: 'int32', versions: '0+', entityType: 'brokerId' },
          brokerEpoch: { type: 'int64', versions: '0+' },
        },
      },
      /** The directories whose disks are slow, and those of them that take no writes. */
      slowLogDirs: { ...TAGGED, tag: 10_002, type: '[]uuid' },
      hungLogDirs: { ...TAGGED, tag: 10_003, type: '[]uuid' },
    },
  },
  response: {
    ...BrokerHeartbeatResponse,
    fields: {
      ...BrokerHeartbeatResponse.fields,
      /** The brokers that have reported no room. */
      fullBrokerIds: { ...TAGGED, tag: 10_000, type: '[]int32' },
    },
  },
} as const satisfies Record<string, MessageSchema>

export type ExtendedHeartbeatRequest = Message<typeof EXTENDED_HEARTBEAT.request>
