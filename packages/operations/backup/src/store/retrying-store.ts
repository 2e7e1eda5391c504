import { ObjectStoreError, retry } from '@samsa/ports'
import type { ObjectStore, RetryPolicy, World } from '@samsa/ports'

const POLICY: RetryPolicy = {
  isRetriable: (error) => error instanceof ObjectStoreError,
  backoff: { firstMs: 100, largestMs: 5000, multiplier: 5 },
  retries: 4,
}

/**
 * Repeats reads and writes of single objects. A listing comes first in every command, and reports a
 * wrong address or key at once.
 */
export function retrying(store: ObjectStore, world: World): ObjectStore {
  const attempt = <Result>(call: () => Promise<Result>) => retry(world, POLICY, call)
  return {
    url: store.url,
    put: (key, content) => attempt(() => store.put(key, content)),
    get: (key, range) => attempt(() => store.get(key, range)),
    list: (prefix) => store.list(prefix),
    delete: (key) => store.delete(key),
    close: () => store.close(),
  }
}
