export { SchemaRegistryClient } from './registry-client.ts'
export type * from './registry-entities.ts'
export { RegistryError, RegistryUnavailableError, unlessMissing } from './registry-errors.ts'
export type { RegistryConfig } from './registry-transport.ts'
export { InvalidSchemaError, InvalidValueError, unionBranch } from '@samsa/schema'
export { UnknownSchemaError } from './decoder-cache.ts'
export { schemaDeserializer, schemaIdOf } from './deserializer.ts'
export type { SchemaDeserializer } from './deserializer.ts'
export type {
  DeserializerOptions,
  SerializerOptions,
  SubjectContext,
  SubjectNameStrategy,
} from './options.ts'
export { rejectMigrations, rejectRules } from './rules.ts'
export { avro, jsonSchema, protobuf } from './schema-definition.ts'
export type { ReferenceDefinition, SchemaDefinition } from './schema-definition.ts'
export { schemaSerde } from './schema-serde.ts'
export type { SchemaSerde } from './schema-serde.ts'
export { schemaSerializer } from './serializer.ts'
export type { SchemaSerializer } from './serializer.ts'
export { standard } from './standard-schema.ts'
export type { SchemaSource, StandardSchema } from './standard-schema.ts'
export { parseStored } from './stored-schemas.ts'
export * from './topic-map.ts'
export type { TopicUse } from './topic-use.ts'
export { TopicSerdes } from './topic-serdes.ts'
export { TypedKafka } from './typed-kafka.ts'
