export type FormatName =
  | 'JSON'
  | 'JSON_SR'
  | 'AVRO'
  | 'PROTOBUF'
  | 'PROTOBUF_NOSR'
  | 'DELIMITED'
  | 'KAFKA'
  | 'DEBEZIUM'
  | 'NONE'

/** How the columns of a key or of a value are written in a topic. Plans store it as JSON. */
export interface Format {
  readonly name: FormatName
  /** The only column is written by itself, not as the field of a record. */
  readonly isUnwrapped: boolean
  readonly delimiter?: string
  /** For DELIMITED that has got more columns: how many its oldest records have. */
  readonly fewestFields?: number
  readonly schemaId?: number
  readonly schemaFullName?: string
  readonly nullableRepresentation?: 'OPTIONAL' | 'WRAPPER'
}

export type RecordPart = 'key' | 'value'
