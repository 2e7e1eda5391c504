import type { Logger, World } from '@samsa/ports'
import type { Api } from './kubernetes/api.ts'

/** What a reconciliation works with. */
export interface Context {
  readonly api: Api
  readonly world: World
  readonly log: Logger
  /** For the pods of a Kafka without `spec.image`. */
  readonly image: string
}
