/** Requests in flight for the resources of one kind. */
const AT_ONCE = 32

/** Maps in groups. It rejects only when the whole group has ended, so no request is left in flight. */
export async function mapInGroups<T, R>(items: readonly T[], map: (item: T) => Promise<R>, size = AT_ONCE): Promise<R[]> {
  const results: R[] = []
  for (let at = 0; at < items.length; at += size) {
    for (const outcome of await Promise.allSettled(items.slice(at, at + size).map(map))) {
      if (outcome.status === 'rejected') throw outcome.reason
      results.push(outcome.value)
    }
  }
  return results
}
