import type { ApiHandler } from '../api-handler.ts'
import type { BrokerParts } from '../broker-parts.ts'
import { shareGroupHeartbeat } from './076-share-group-heartbeat.ts'
import { shareGroupDescribe } from './077-share-group-describe.ts'
import { shareFetch } from './078-share-fetch.ts'
import { shareAcknowledge } from './079-share-acknowledge.ts'
import { shareGroupStateHandlers } from './083-share-group-state.ts'
import { describeShareGroupOffsets } from './090-describe-share-group-offsets.ts'
import { alterShareGroupOffsets } from './091-alter-share-group-offsets.ts'
import { deleteShareGroupOffsets } from './092-delete-share-group-offsets.ts'

export const shareHandlers: readonly ApiHandler<BrokerParts>[] = [
  shareGroupHeartbeat,
  shareGroupDescribe,
  shareFetch,
  shareAcknowledge,
  ...shareGroupStateHandlers,
  describeShareGroupOffsets,
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
]
