import { clientApis } from './api-tables/client.ts'
import { clusterApis } from './api-tables/cluster.ts'
import { groupApis } from './api-tables/group.ts'
import type { MessageSchema } from './schema/message.ts'

export interface Api {
  readonly key: number
  readonly name: string
  readonly request: MessageSchema
  readonly response: MessageSchema
}

/**
 * Every API that exists, by key. Keys 4 to 7 belonged to ZooKeeper's controller and stay reserved.
 */
export const apis = {
  ...clientApis,
  ...clusterApis,
  ...groupApis,
} as const satisfies Record<number, Api>

export type ApiKey = keyof typeof apis
export type ApiName = (typeof apis)[ApiKey]['name']

const byKey = new Map<number, Api>(Object.values(apis).map((api) => [api.key, api]))

/** The API with that key, `undefined` for keys that do not exist (any more). */
export function apiByKey(key: number): Api | undefined {
  return byKey.get(key)
}
