export { SchemaRegistryClient } from './registry-client.ts'
export type * from './registry-entities.ts'
export { RegistryError, RegistryUnavailableError } from './registry-errors.ts'
export type { RegistryConfig } from './registry-transport.ts'
