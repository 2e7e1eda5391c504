// BrokerHeartbeat with tagged fields of Samsa's own. A broker cannot reject a replica or the records
// of its leader, so the controller and the leaders must know when its heap is full. Nodes of Apache
// Kafka skip unknown tags (KIP-482).
import {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
} from '../messages/063-broker-heartbeat.ts'
import type { MessageSchema } from '../schema/message.ts'

const TAGGED = { versions: '0+', tag: 10_000, taggedVersions: '0+' } as const

export const BROKER_HEARTBEAT_WITH_HEAP = {
  request: {
    ...BrokerHeartbeatRequest,
    fields: {
      ...BrokerHeartbeatRequest.fields,
      /** By how much the heap may grow until the broker sheds load. -1: unknown. */
      heapRoomBytes: { ...TAGGED, type: 'int64', default: -1 },
    },
  },
  response: {
    ...BrokerHeartbeatResponse,
    fields: {
      ...BrokerHeartbeatResponse.fields,
      /** The brokers that have reported no room. */
      fullBrokerIds: { ...TAGGED, type: '[]int32' },
    },
  },
} as const satisfies Record<string, MessageSchema>
