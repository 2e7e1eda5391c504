import { isUtf8 } from 'node:buffer'
import { PartitionReader, offsetsFor } from '@samsa/client'
import type { FetchedRecords, OffsetPosition, PartitionPosition } from '@samsa/client'
import { codeAfter, CommandError, Progress } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { withCluster } from '../connection.ts'
import { parseTimeMs } from '../options.ts'
import { guessedFormat, PayloadReader } from './payloads.ts'
import type { PayloadOptions, Shown } from './payloads.ts'

export interface ConsumeOptions extends PayloadOptions {
  readonly partition: readonly number[]
  readonly fromBeginning: boolean
  /** An offset, `earliest`, `latest`, or a time (ISO 8601, or milliseconds after an @). */
  readonly from?: string
  readonly maxMessages?: number
  /** Stop at the ends that the partitions have when the command starts. */
  readonly untilEnd: boolean
  /** Stop when no record arrives for this time. */
  readonly timeoutMs?: number
  readonly format: string
  readonly readCommitted: boolean
  /** Read as a member of this group, from its committed offsets. */
  readonly group?: string
  readonly quiet: boolean
}

type Place = Pick<FetchedRecords, 'topic' | 'partition'>
export type Line = Uint8Array | string
/** Returns a promise only for a record that must be decoded. */
type Formatter = (record: Shown, place: Place) => Line | Promise<Line>

/** As in the consumer. */
const MAX_BATCH_BYTES = 256 * 1024 * 1024
/** The records of one fetch can be far larger than the fetch. */
const WRITE_BYTES = 4 * 1024 * 1024
const NEWLINE = Buffer.from('\n')
const TAB = Buffer.from('\t')
const NULL = Buffer.from('null')
const NO_VALUE = Buffer.alloc(0)

const formats: { readonly [name: string]: (record: Shown, place: Place) => Line } = {
  value: (record) => record.value ?? NO_VALUE,
  'key-value': (record) => Buffer.concat([record.key ?? NULL, TAB, record.value ?? NULL]),
  json: jsonLine,
}

export function jsonLine(record: Shown, place: Place): string {
  return JSON.stringify({
    topic: place.topic,
    partition: place.partition,
    offset: record.offset,
    timestamp: record.timestamp,
    key: toJson(record.key),
    value: toJson(record.value),
    headers: record.headers.map((header) => [header.key, toJson(header.value)]),
  })
}

function toJson(bytes: Buffer | null): string | { base64: string } | null {
  if (bytes === null) return null
  return isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') }
}

/** Prints records, one a line. Reads all partitions at the same time. Returns the exit code. */
export async function consume(
  terminal: Terminal,
  topic: string,
  options: ConsumeOptions,
): Promise<number> {
  const format = createFormatter(terminal, topic, options)
  if (options.group !== undefined) {
    const { consumeInGroup } = await import('./consume-group.ts')
    return await consumeInGroup(terminal, topic, options.group, options, (record) =>
      format(record, record),
    )
  }
  const from = parsePosition(options)
  return await withCluster(options, async (cluster, world) => {
    const metadata = await cluster.topic(topic)
    const partitions =
      options.partition.length > 0
        ? options.partition
        : metadata.partitions.map((partition) => partition.partition)
    const isolation = options.readCommitted ? 1 : 0
    const ends = options.untilEnd
      ? await offsetsFor(cluster, topic, partitions, 'latest', isolation)
      : undefined
    const consumer = new PartitionReader(cluster, { readCommitted: options.readCommitted })
    await consumer.assign(
      partitions.map((partition): PartitionPosition => ({ topic, partition, offset: from })),
    )
    if (from === 'latest' && options.from === undefined && !options.quiet)
      terminal.err(
        `Only new records of ${topic} are printed. --from-beginning also prints the existing ones.\n`,
      )
    const progress = new Progress(terminal, 'consumed', terminal.isTty?.stdout)
    let left = options.maxMessages ?? Infinity
    let hasSkipped = false
    const skip = (reason: string): void => {
      hasSkipped = true
      terminal.err(reason)
    }
    let lastMs = world.clock.monotonicMs()
    while (left > 0 && !terminal.interrupted.aborted && !finished(consumer, topic, ends)) {
      const fetched = await consumer.poll()
      const nowMs = world.clock.monotonicMs()
      if (fetched.length > 0) lastMs = nowMs
      else if (options.timeoutMs !== undefined && nowMs - lastMs >= options.timeoutMs) break
      for (const batch of fetched) {
        const end = ends?.get(batch.partition) ?? Infinity
        left -= await print(terminal, batch, { format, limit: left, end, skip }, progress)
      }
    }
    if (!options.quiet) progress.finish()
    return hasSkipped ? 1 : codeAfter(terminal.interrupted)
  })
}

function createFormatter(terminal: Terminal, topic: string, options: ConsumeOptions): Formatter {
  const format = formats[options.format]
  if (format === undefined)
    throw new CommandError(
      `Unknown format '${options.format}': use one of ${Object.keys(formats).join(', ')}`,
    )
  const hasKeys = options.format !== 'value'
  const { keyFormat, valueFormat } = options
  if (!hasKeys && valueFormat === undefined && terminal.isTty?.stdout !== true)
    return options.quiet ? format : withAdvice(terminal, format)
  const reader = new PayloadReader(
    terminal,
    topic,
    hasKeys ? options : { ...options, keyFormat: 'bytes' },
  )
  return (record, place) =>
    (valueFormat ?? guessedFormat(record, 'value')) === 'bytes' &&
    (keyFormat ?? guessedFormat(record, 'key')) === 'bytes'
      ? format(record, place)
      : reader.read(record).then((decoded) => format(decoded, place))
}

/**
 * A pipe gets the bytes. If those of the first value are not text, this names the option that
 * decodes them.
 */
function withAdvice(terminal: Terminal, format: Formatter): Formatter {
  let isFirst = true
  return (record, place) => {
    const guessed = isFirst ? guessedFormat(record, 'value') : 'bytes'
    isFirst = false
    if (guessed !== 'bytes')
      terminal.err(`The values are printed as bytes. --value-format ${guessed} decodes them.\n`)
    return format(record, place)
  }
}

async function print(
  terminal: Terminal,
  batch: FetchedRecords,
  {
    format,
    limit,
    end,
    skip,
  }: Readonly<{ format: Formatter; limit: number; end: number; skip: (reason: string) => void }>,
  progress: Progress,
): Promise<number> {
  const out: Uint8Array[] = []
  let count = 0
  let bytes = 0
  let writtenBytes = 0
  for (const record of batch.boundedRecords(MAX_BATCH_BYTES)) {
    if (count >= limit || record.offset >= end) break
    if (record.overLimit !== undefined) {
      skip(
        `Offset ${record.offset} of ${batch.topic}-${batch.partition} is skipped. ${record.overLimit}.\n`,
      )
      continue
    }
    const formatted = format(record, batch)
    const line = formatted instanceof Promise ? await formatted : formatted
    const lineBytes = typeof line === 'string' ? Buffer.from(line) : line
    out.push(lineBytes, NEWLINE)
    bytes += lineBytes.length
    count++
    if (bytes - writtenBytes < WRITE_BYTES) continue
    await terminal.out(Buffer.concat(out.splice(0)))
    writtenBytes = bytes
  }
  progress.add(count, bytes)
  if (out.length > 0) await terminal.out(Buffer.concat(out))
  return count
}

function finished(
  consumer: PartitionReader,
  topic: string,
  ends: ReadonlyMap<number, number> | undefined,
): boolean {
  if (ends === undefined) return false
  for (const [partition, end] of ends)
    if ((consumer.position(topic, partition) ?? end) < end) return false
  return true
}

function parsePosition(options: ConsumeOptions): number | OffsetPosition {
  const { from } = options
  if (from === undefined) return options.fromBeginning ? 'earliest' : 'latest'
  if (from === 'earliest' || from === 'latest') return from
  if (/^\d{1,15}$/.test(from)) return Number(from)
  const atOrAfterMs = parseTimeMs(from)
  if (atOrAfterMs === undefined) {
    throw new CommandError(
      `Invalid --from '${from}': use an offset, earliest, latest, a time such as 2026-01-31T12:00:00Z, or @ and milliseconds`,
    )
  }
  return { atOrAfterMs }
}
