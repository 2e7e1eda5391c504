import type { Message, metadataSchemas } from '@samsa/protocol'

export type MetadataRecordName = keyof typeof metadataSchemas

/** All record types of `__cluster_metadata` by name. */
export type MetadataRecordTypes = {
  [Name in MetadataRecordName]: Message<(typeof metadataSchemas)[Name]>
}

/** A record and the version in which it is written (Kafka's ApiMessageAndVersion). */
export type MetadataRecord = {
  [Name in MetadataRecordName]: {
    readonly type: Name
    readonly version: number
    readonly data: MetadataRecordTypes[Name]
    /**
     * Why the controller fences a broker or changes leaders and ISRs, without the names of topics
     * or users. It also holds for the following records of the same decision.
     */
    readonly cause?: string
  }
}[MetadataRecordName]
