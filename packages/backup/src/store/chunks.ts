import type { ObjectStore } from '@samsa/ports'
import { BatchReader, RecordBatch } from '@samsa/protocol'
import { BackupError } from '../backup-error.ts'
import { getChecked, putChecked } from './checked-objects.ts'

const NAME = /\/(\d+)\/(\d{20})-(\d{20})-[0-9a-f]{32}\.log$/

/** A topic that was deleted and created again has another id, and chunks of its own. */
export interface TopicIdentity {
  readonly name: string
  readonly topicId: string
}

/** An object with the committed batches and commit markers of `[fromOffset, toOffset)` of a partition, in Kafka's format. */
export interface Chunk {
  readonly key: string
  readonly partition: number
  readonly fromOffset: number
  readonly toOffset: number
}

function folderOf({ name, topicId }: TopicIdentity): string {
  return `topics/${name}/${topicId}/`
}

export async function putChunk(store: ObjectStore, topic: TopicIdentity, chunk: Omit<Chunk, 'key'>, bytes: Uint8Array): Promise<void> {
  const range = [chunk.fromOffset, chunk.toOffset].map((offset) => String(offset).padStart(20, '0')).join('-')
  await putChecked(store, `${folderOf(topic)}${chunk.partition}/${range}`, '.log', bytes)
}

/** By partition, in the order of their offsets. */
export async function listChunks(store: ObjectStore, topic: TopicIdentity): Promise<Map<number, Chunk[]>> {
  const chunks = (await store.list(folderOf(topic))).flatMap(({ key }) => {
    const [, partition, from, to] = NAME.exec(key) ?? []
    return to === undefined ? [] : [{ key, partition: Number(partition), fromOffset: Number(from), toOffset: Number(to) }]
  })
  return Map.groupBy(chunks, ({ partition }) => partition)
}

/**
 * The chunks that cover the offsets from 0 on without a hole. The first chunk begins at 0 even if the log does not, so that its loss shows.
 * They overlap if two backups ran at once, or if one has filled a hole.
 */
export function chainOf(chunks: readonly Chunk[]): Chunk[] {
  const chain: Chunk[] = []
  for (const chunk of chunks) {
    const endOffset = chain.at(-1)?.toOffset ?? 0
    if (chunk.fromOffset <= endOffset && chunk.toOffset > endOffset) chain.push(chunk)
  }
  return chain
}

/** The chain up to `endOffset`. Throws if a chunk is missing. */
export function chainTo(chunks: readonly Chunk[], endOffset: number, partitionName: string): Chunk[] {
  const chain = chainOf(chunks)
  const reached = chain.at(-1)?.toOffset ?? 0
  if (reached < endOffset)
    throw new BackupError(`The backup has lost the object with the records of ${partitionName} from offset ${reached}`)
  return chain.filter(({ fromOffset }) => fromOffset < endOffset)
}

export async function readChunk(store: ObjectStore, { key }: Chunk): Promise<RecordBatch[]> {
  const reader = new BatchReader(await getChecked(store, key))
  const batches: RecordBatch[] = []
  for (let view = reader.next(); view !== undefined; view = reader.next()) batches.push(new RecordBatch(view.buffer, view.start))
  if (reader.error !== undefined) throw new BackupError(`${store.url}/${key} cannot be read: ${reader.error}`)
  return batches
}
