/**
 * Groups the partitions of a request by topic, without duplicates and in the order of the request.
 * Each step is one topic.
 */
export function* partitionsByTopic(
  asked: readonly { readonly name: string; readonly partitions: readonly number[] }[],
): Generator<void, Map<string, number[]>> {
  const topics = new Map<string, number[]>()
  for (const { name, partitions } of asked) {
    const known = topics.get(name)
    if (known === undefined) topics.set(name, partitions.slice())
    else for (const partition of partitions) known.push(partition)
    yield
  }
  for (const [name, partitions] of topics) {
    if (partitions.length > 1) topics.set(name, [...new Set(partitions)])
    yield
  }
  return topics
}
