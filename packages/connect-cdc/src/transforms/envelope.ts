import { fieldOf, Struct } from '@samsa/connect'
import type { ConnectRecord } from '@samsa/connect'

/** The value of a change event. Heartbeats, schema changes and other records give undefined. */
export function envelopeOf({ value }: ConnectRecord): Struct | undefined {
  return value instanceof Struct && value.schema.name?.endsWith('.Envelope') ? value : undefined
}

/** A block of an envelope, such as `after`, unless it is missing or null. */
export function blockOf(envelope: Struct, name: string): Struct | undefined {
  const block = fieldOf(envelope.schema, name) && envelope.get(name)
  return block instanceof Struct ? block : undefined
}
