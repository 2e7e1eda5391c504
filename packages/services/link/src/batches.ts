/**
 * What one request may ask of a controller. It rejects more than 10,000 metadata records, and the
 * brokers must apply them within the request's timeout.
 */
export const MAX_RECORDS = 2000

/** Consecutive items whose weights add up to at most `limit`. A heavier item is alone. */
export function* batchesOf<Item>(
  items: Iterable<Item>,
  weightOf: (item: Item) => number,
  limit = MAX_RECORDS,
): Generator<Item[]> {
  let batch: Item[] = []
  let total = 0
  for (const item of items) {
    const weight = weightOf(item)
    if (batch.length > 0 && total + weight > limit) {
      yield batch
      batch = []
      total = 0
    }
    batch.push(item)
    total += weight
  }
  if (batch.length > 0) yield batch
}
