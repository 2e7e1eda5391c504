import {
  apis,
  ReadShareGroupStateRequest,
  ReadShareGroupStateSummaryRequest,
  WITH_DROPPED_RECORDS,
  WriteShareGroupStateResponse,
} from '@samsa/protocol'
import type { StateOperation } from '@samsa/share'

/** The APIs of share coordinators. They differ only in the fields of a partition. */
export const stateApis = {
  initialize: apis.InitializeShareGroupState,
  read: { request: ReadShareGroupStateRequest, response: WITH_DROPPED_RECORDS.readResponse },
  write: { request: WITH_DROPPED_RECORDS.writeRequest, response: WriteShareGroupStateResponse },
  delete: apis.DeleteShareGroupState,
  summarize: {
    request: ReadShareGroupStateSummaryRequest,
    response: WITH_DROPPED_RECORDS.summaryResponse,
  },
} as const

export type StateApi = (typeof stateApis)[StateOperation]

/** Groups partitions as requests and responses list them. */
export function byTopicId<Item extends { readonly topicId: string }>(
  items: Iterable<Item>,
): { topicId: string; partitions: Item[] }[] {
  return Array.from(
    Map.groupBy(items, ({ topicId }) => topicId),
    ([topicId, partitions]) => ({ topicId, partitions }),
  )
}
