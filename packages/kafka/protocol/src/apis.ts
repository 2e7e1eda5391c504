import { apiKeys } from './api-keys.ts'
import type { ApiName } from './api-keys.ts'
import * as messages from './messages/index.ts'
import type { MessageSchema } from './schema/message.ts'

/** The two messages of an API, as Kafka defines them or with Samsa's tagged fields. */
export interface ApiMessages<Request = MessageSchema, Response = MessageSchema> {
  readonly request: Request
  readonly response: Response
}

export interface Api extends ApiMessages {
  readonly key: number
  readonly name: string
}

export type Apis = {
  readonly [Name in ApiName]: {
    readonly key: (typeof apiKeys)[Name]
    readonly name: Name
    readonly request: (typeof messages)[`${Name}Request`]
    readonly response: (typeof messages)[`${Name}Response`]
  }
}

const schemas: Readonly<Record<string, MessageSchema>> = messages

/**
 * Every API by name, in the order of the keys. A bundle that uses it contains all messages, so the
 * client names those that it sends.
 */
export const apis = Object.fromEntries(
  Object.entries(apiKeys).map(([name, key]) => [
    name,
    { key, name, request: schemas[`${name}Request`], response: schemas[`${name}Response`] },
  ]),
) as Apis

const byKey = new Map<number, Api>(Object.values(apis).map((api) => [api.key, api]))

/** The API with that key, `undefined` for keys that do not exist (any more). */
export function apiByKey(key: number): Api | undefined {
  return byKey.get(key)
}
