import { readBatches } from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import type { Prng } from '@samsa/stdx'
import type { SimNodes } from '../../../packages/server/broker/test/sim-nodes.ts'

const DIRECTORY = '/data/a'
/** An entry of a transaction index ends with the last stable offset. */
const ABORTED_ENTRY_BYTES = 34
/** Base offset, length, leader epoch and magic. */
export const BYTES_OUTSIDE_CRC = 17

/**
 * Flips bits in closed segments and their indexes, and checks the files afterwards without the
 * broker's help.
 */
export class BitRot {
  readonly #nodes: SimNodes
  readonly #prng: Prng
  readonly #print: ((line: string) => void) | undefined
  /** Every batch of the topics that are not compacted, by topic and base offset. */
  readonly #originals = new Map<string, Buffer>()
  /** The nodes on which a batch is damaged. One always keeps a sound copy. */
  readonly #hit = new Map<string, Set<number>>()
  readonly #flippedIndexes = new Map<
    string,
    { readonly id: number; readonly path: string; readonly bytes: Buffer }
  >()

  constructor(nodes: SimNodes, prng: Prng, print?: (line: string) => void) {
    this.#nodes = nodes
    this.#prng = prng
    this.#print = print
  }

  remember(topic: string): void {
    for (const path of this.#segments(1, topic)) {
      const bytes = this.#read(1, path)
      for (const { baseOffset, start, end } of readBatches(bytes))
        this.#originals.set(`${topic} ${baseOffset}`, bytes.subarray(start, end))
    }
  }

  /**
   * Flips about `count` bits in sound files. `indexes`: the suffixes of the indexes that may be
   * hit.
   */
  strike(topics: readonly string[], count: number, indexes: readonly string[]): void {
    const prng = this.#prng
    const spared = prng.pick(this.#nodes.ids)
    this.#hit.clear()
    // A loss of power must not bring back an older recovery point.
    for (const id of this.#nodes.ids) this.#disk(id).syncDirectory(DIRECTORY)
    // All are chosen first, since a damaged file cannot be parsed.
    const flips = Array.from({ length: count }, () => {
      const [id, topic] = [prng.pick(this.#nodes.ids) ?? 1, prng.pick(topics) ?? '']
      const path = prng.pick(flushedSegments(this.#disk(id), DIRECTORY, topic, 0))
      // The replicas of a compacted log have different batches, so one of them stays whole.
      const isSpared = topic === 'compacted' && id === spared
      if (path === undefined || isSpared) return undefined
      return prng.chance(0.15)
        ? this.#inIndex(id, path.replace('.log', prng.pick(indexes) ?? ''))
        : this.#inLog(id, topic, path)
    })
    for (const { id, path, position, mask } of flips.filter((flip) => flip !== undefined)) {
      this.#print?.(`flip: node ${id}, ${path}, byte ${position}, mask ${mask}`)
      this.#nodes.machine(id).volume.corrupt(path, position, mask)
      if (path.endsWith('.log')) continue
      const bytes = this.#read(id, path)
      // A higher last stable offset may stay: a follower of Apache Kafka can write one.
      const isInStableOffset =
        path.endsWith('.txnindex') && (position + 1) % ABORTED_ENTRY_BYTES === 0
      const mayStay = isInStableOffset && (bytes.readUInt8(position) & mask) !== 0
      if (!mayStay) this.#flippedIndexes.set(`${id} ${path}`, { id, path, bytes })
    }
  }

  /** What is still damaged; undefined if nothing. */
  damage(topics: readonly string[]): string | undefined {
    for (const [key, { id, path, bytes }] of this.#flippedIndexes) {
      if (this.#disk(id).stat(path) !== undefined && bytes.equals(this.#read(id, path)))
        return `the index ${key}`
      this.#flippedIndexes.delete(key)
    }
    for (const id of this.#nodes.ids) {
      for (const topic of topics) {
        const problem = this.#findDamage(id, topic)
        if (problem !== undefined) return `${problem} on node ${id}`
      }
    }
    return undefined
  }

  #findDamage(id: number, topic: string): string | undefined {
    let nextOffset = 0
    for (const path of this.#segments(id, topic)) {
      const bytes = this.#read(id, path)
      for (let at = 0; at < bytes.length;) {
        const end = at + 12 + (bytes.length - at < 61 ? 0 : bytes.readInt32BE(at + 8))
        const isWhole = end - at >= 61 && end <= bytes.length && bytes[at + 16] === 2
        const [batch] = isWhole ? readBatches(bytes.subarray(at, end)) : []
        if (batch?.isCrcValid !== true || batch.baseOffset < nextOffset) return `${path} at ${at}`
        const original =
          topic === 'compacted' ? undefined : this.#originals.get(`${topic} ${nextOffset}`)
        if (original?.equals(bytes.subarray(at, end)) === false) return `${path} at ${at}`
        if (
          batch.partitionLeaderEpoch < 0 ||
          batch.partitionLeaderEpoch > 30 ||
          batch.baseOffset > 10_000
        )
          return `${path} at ${at}`
        nextOffset = batch.nextOffset
        at = end
      }
    }
    return undefined
  }

  #inLog(id: number, topic: string, path: string): Flip | undefined {
    const prng = this.#prng
    const bytes = this.#read(id, path)
    const batch = prng.pick([...readBatches(bytes)])
    if (batch === undefined) return undefined
    const hit = this.#hit.get(`${topic} ${batch.baseOffset}`) ?? new Set()
    if (hit.has(id) || hit.size === 2) return undefined
    this.#hit.set(`${topic} ${batch.baseOffset}`, hit.add(id))
    const at = prng.below(prng.chance(0.5) ? BYTES_OUTSIDE_CRC : batch.end - batch.start)
    // A batch that moves within a gap of compaction is not noticed (docs/operate/self-healing.md).
    const shiftsBaseOffset = at === 6 || at === 7
    if (topic === 'compacted' && shiftsBaseOffset) return undefined
    return { id, path, position: batch.start + at, mask: 1 << prng.below(8) }
  }

  #inIndex(id: number, path: string): Flip | undefined {
    const sizeBytes = this.#disk(id).stat(path)?.sizeBytes ?? 0
    const key = `${id} ${path}`
    if (sizeBytes === 0 || this.#hit.has(key)) return undefined
    this.#hit.set(key, new Set())
    return { id, path, position: this.#prng.below(sizeBytes), mask: 1 << this.#prng.below(8) }
  }

  #segments(id: number, topic: string): string[] {
    return segmentsIn(this.#disk(id), `${DIRECTORY}/${topic}-0`)
  }

  #read(id: number, path: string): Buffer {
    return Buffer.from(this.#disk(id).readFile(path))
  }

  #disk(id: number): MemoryDisk {
    return new MemoryDisk(this.#nodes.machine(id).volume)
  }
}

/**
 * Recovery cuts a log at damage above its recovery point, as it does a torn write. These segments
 * lie below it.
 */
export function flushedSegments(
  disk: MemoryDisk,
  directory: string,
  topic: string,
  partition: number,
): string[] {
  const file = `${directory}/recovery-point-offset-checkpoint`
  const checkpoint =
    disk.stat(file) === undefined ? '' : Buffer.from(disk.readFile(file)).toString()
  const recoveryPoint = Number(
    new RegExp(`^${topic} ${partition} (\\d+)`, 'm').exec(checkpoint)?.[1] ?? 0,
  )
  const paths = segmentsIn(disk, `${directory}/${topic}-${partition}`)
  return paths.filter((_, at) => Number(paths[at + 1]?.slice(-24, -4)) <= recoveryPoint)
}

export function segmentsIn(disk: MemoryDisk, folder: string): string[] {
  return disk.list(folder).flatMap((name) => (name.endsWith('.log') ? [`${folder}/${name}`] : []))
}

interface Flip {
  readonly id: number
  readonly path: string
  readonly position: number
  readonly mask: number
}
