import * as classicGroup from './classic-group.ts'
import * as consumerGroup from './consumer-group.ts'
import * as offsets from './offsets.ts'
import * as shareGroup from './share-group.ts'
import * as shareState from './share-state.ts'
import * as streamsGroup from './streams-group.ts'
import * as transactionLog from './transaction-log.ts'
import type { MessageSchema } from '../schema/message.ts'

/**
 * The schemas of a coordinator's record, by the int16 that starts its key. The value starts with an
 * int16 too: its version.
 */
export interface CoordinatorRecordType {
  readonly name: string
  readonly key: MessageSchema
  readonly value: MessageSchema
}

type Schemas = Readonly<Record<string, MessageSchema & { readonly apiKey: number }>>

type RecordName<SchemaName> = SchemaName extends `${infer Name}Key` ? Name : never

type RecordTypes<All extends Schemas> = {
  readonly [Name in RecordName<keyof All> as All[`${Name}Key`]['apiKey']]: {
    readonly name: Name
    readonly key: All[`${Name}Key`]
    readonly value: All[`${Name}Value`]
  }
}

/** Pairs the schema of each key, such as `OffsetCommitKey`, with that of its value. */
function recordTypes<All extends Schemas>(schemas: All): RecordTypes<All> {
  const keys = Object.values(schemas).filter(({ type }) => type === 'coordinator-key')
  const entries = keys.map((key) => {
    const name = key.name.replace(/Key$/, '')
    return [key.apiKey, { name, key, value: schemas[`${name}Value`] }]
  })
  return Object.fromEntries(entries) as RecordTypes<All>
}

/** The records of `__consumer_offsets`. */
export const groupRecordTypes = recordTypes({
  ...offsets,
  ...classicGroup,
  ...consumerGroup,
  ...shareGroup,
  ...streamsGroup,
})

/** The records of `__transaction_state`. */
export const transactionRecordTypes = recordTypes(transactionLog)

/** The records of `__share_group_state`. */
export const shareStateRecordTypes = recordTypes(shareState)
