import * as brokers from './brokers.ts'
import * as controllers from './controllers.ts'
import * as security from './security.ts'
import * as settings from './settings.ts'
import * as topics from './topics.ts'
import * as transactions from './transactions.ts'
import type { MessageSchema } from '../schema/message.ts'

/** The records of `__cluster_metadata` by name. */
export const metadataSchemas = {
  ...brokers,
  ...controllers,
  ...security,
  ...settings,
  ...topics,
  ...transactions,
}

/**
 * The records of `__cluster_metadata` by their type, the varint after the frame version that starts
 * a record's value.
 */
export const metadataRecordTypes: { readonly [type: number]: MessageSchema } = Object.fromEntries(
  Object.values(metadataSchemas).map((schema) => [schema.apiKey, schema]),
)
