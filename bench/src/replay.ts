import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync, zstdCompressSync } from 'node:zlib'
import { batch } from '../../tests/harness/wire/batch.ts'
import { requestFrame } from '../../tests/harness/wire/exchange.ts'
import { values } from './clients/values.ts'
import { cacheDir } from './generator.ts'
import type { Cost, Session } from './session.ts'

const CODECS = {
  gzip: { attributes: 1, compress: (bytes: Uint8Array) => gzipSync(bytes) },
  zstd: { attributes: 4, compress: (bytes: Uint8Array) => zstdCompressSync(bytes) },
}

interface Replay {
  topic: string
  partitions: number
  /** The bytes of a record's value. */
  size: number
  /** The records of a request. */
  perBatch: number
  /** The number of requests. */
  times: number
  /** They share the requests. One by default. */
  connections?: number
  codec?: keyof typeof CODECS | undefined
}

/**
 * Sends prepared Produce requests, so that the broker is the limit: one batch in each, to the
 * partitions in turn, six in flight on each connection.
 */
export async function replayProduce(
  session: Session,
  { topic, partitions, size, perBatch, times, codec, connections = 1 }: Replay,
): Promise<Cost> {
  const texts = values(size, true)
  const frames = Array.from({ length: partitions }, (_, index) => {
    const records = batch({
      baseTimestamp: Date.now(),
      records: Array.from({ length: perBatch }, (_record, at) => ({
        value: String(texts[at % texts.length]),
      })),
      ...(codec && CODECS[codec]),
    })
    return requestFrame('Produce', 9, {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name: topic, partitionData: [{ index, records }] }],
    })
  })
  const file = join(cacheDir, `replay-${process.pid}`)
  writeFileSync(file, Buffer.concat(frames))
  const args = ['127.0.0.1', String(session.node.port), file, String(times / connections), '6']
  const send = async (): Promise<number> => {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the generator's own format
    return (JSON.parse(await session.generate('replay', args)) as { seconds: number }).seconds
  }
  const { result, cpuSeconds } = await session
    .measured(() => Promise.all(Array.from({ length: connections }, send)))
    .finally(() => rmSync(file))
  return { seconds: Math.max(...result), cpuSeconds }
}
