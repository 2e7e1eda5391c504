import { isUtf8 } from 'node:buffer'
import { PartitionReader, offsetsFor } from '@samsa/client'
import type { Cluster, FetchedRecords, OffsetPosition, PartitionPosition } from '@samsa/client'
import type { BoundedRecord } from '@samsa/protocol'
import { codeAfter, CommandError, Progress } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { clientProperties, withClusterOf } from '../connection.ts'
import { parseTimeMs } from '../options.ts'
import { lastRecords } from './last-records.ts'
import { endNotReached, watchDeletion } from './until-end.ts'
import { guessedFormat, PayloadReader } from './payloads.ts'
import type { PayloadOptions, Shown } from './payloads.ts'

export interface ConsumeOptions extends PayloadOptions {
  readonly partition: readonly number[]
  readonly fromBeginning: boolean
  /** An offset, `earliest`, `latest`, or a time (ISO 8601, or milliseconds after an @). */
  readonly from?: string
  /** Begin with this many of the newest records, and stop after them unless `follow` is set. */
  readonly last?: number
  readonly follow?: boolean
  readonly limit?: number
  /** Stop at the ends that the partitions have when the command starts. */
  readonly untilEnd: boolean
  /** Stop when no record arrives for this many milliseconds. */
  readonly timeout?: number
  readonly format: string
  /** The text for a null key or value. */
  readonly nullMarker?: string
  readonly readCommitted: boolean
  /** Read as a member of this group, from its committed offsets. */
  readonly group?: string
  readonly quiet: boolean
}

interface Output {
  readonly terminal: Terminal
  readonly format: Formatter
  readonly progress: Progress
  /** How many more records may be printed. */
  left: number
  hasSkipped: boolean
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
  flags: ConsumeOptions,
): Promise<number> {
  const format = createFormatter(terminal, topic, flags)
  const properties = await clientProperties(flags)
  const level = properties['isolation.level']?.trim().toLowerCase() ?? 'read_uncommitted'
  if (level !== 'read_committed' && level !== 'read_uncommitted')
    throw new CommandError(
      `Invalid isolation.level '${level}': use read_committed or read_uncommitted`,
    )
  const options = { ...flags, readCommitted: flags.readCommitted || level === 'read_committed' }
  if (options.group !== undefined) {
    const { consumeInGroup } = await import('./consume-group.ts')
    return await consumeInGroup(
      terminal,
      topic,
      options.group,
      { ...options, properties },
      (record) => format(record, record),
    )
  }
  const from = parsePosition(options)
  const read = async (cluster: Cluster): Promise<number> => {
    const metadata = await cluster.topic(topic)
    const partitions =
      options.partition.length > 0
        ? [...new Set(options.partition)]
        : metadata.partitions.map((partition) => partition.partition)
    const { last, readCommitted } = options
    const endsNow = () => offsetsFor(cluster, topic, partitions, 'latest', readCommitted ? 1 : 0)
    const progress = new Progress(terminal, 'consumed', options.quiet || terminal.isTty?.stdout)
    const output = {
      terminal,
      format,
      progress,
      left: options.limit ?? Infinity,
      hasSkipped: false,
    }
    if (last === undefined) {
      const starts = partitions.map((partition) => ({ topic, partition, offset: from }))
      const ends = options.untilEnd ? await endsNow() : undefined
      await printFrom(cluster, starts, ends, output, options)
    } else {
      const ends = await endsNow()
      const limits = { maxBatchBytes: MAX_BATCH_BYTES, signal: terminal.interrupted }
      const newest = await lastRecords(cluster, {
        topic,
        count: last,
        ends,
        readCommitted,
        ...limits,
      })
      for (const { partition, record } of newest)
        await print(output, { topic, partition }, [record])
      const starts = Array.from(ends, ([partition, offset]) => ({ topic, partition, offset }))
      if (options.follow === true) await printFrom(cluster, starts, undefined, output, options)
    }
    if (!options.quiet) progress.finish()
    return output.hasSkipped ? 1 : codeAfter(terminal.interrupted)
  }
  return await withClusterOf(properties, read, { world: options.world })
}

async function printFrom(
  cluster: Cluster,
  starts: readonly PartitionPosition[],
  ends: ReadonlyMap<number, number> | undefined,
  output: Output,
  { readCommitted, timeout = Infinity, from, quiet }: ConsumeOptions,
): Promise<void> {
  const { terminal } = output
  const { clock } = cluster.world
  const { topic = '', offset } = starts[0] ?? {}
  const reader = new PartitionReader(cluster, { readCommitted })
  // A fetch beyond the end of one partition would fail the others too.
  const isPastEnd = (start: PartitionPosition): boolean =>
    typeof start.offset === 'number' && start.offset > (ends?.get(start.partition) ?? Infinity)
  await reader.assign(starts.filter((start) => !isPastEnd(start)))
  if (offset === 'latest' && from === undefined && !quiet)
    terminal.err(
      `Only new records of ${topic} are printed. --from-beginning also prints the existing ones.\n`,
    )
  const checkTopic = watchDeletion(clock, topic)
  let lastMs = clock.monotonicMs()
  while (output.left > 0 && !terminal.interrupted.aborted && !finished(reader, topic, ends)) {
    const fetched = await reader.poll()
    const nowMs = clock.monotonicMs()
    if (ends !== undefined) checkTopic(reader.obstacle)
    if (fetched.length > 0) lastMs = nowMs
    else if (nowMs - lastMs >= timeout) {
      if (ends !== undefined) throw endNotReached(topic, reader.obstacle)
      break
    }
    for (const batch of fetched)
      await print(output, batch, batch.boundedRecords(MAX_BATCH_BYTES), ends?.get(batch.partition))
  }
}

function createFormatter(terminal: Terminal, topic: string, options: ConsumeOptions): Formatter {
  const plain = formats[options.format]
  if (plain === undefined)
    throw new CommandError(
      `Unknown format '${options.format}': use one of ${Object.keys(formats).join(', ')}`,
    )
  const format = withNullMarker(plain, options)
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
      : reader.read(record, place.partition).then((decoded) => format(decoded, place))
}

function withNullMarker(
  format: (record: Shown, place: Place) => Line,
  { nullMarker, format: name }: ConsumeOptions,
): typeof format {
  if (nullMarker === undefined) return format
  if (name === 'json') throw new CommandError('JSON has its own null: leave --null-marker out')
  const marker = Buffer.from(nullMarker)
  return (record, place) => {
    const { key, value, offset, timestamp, headers } = record
    const printed = name === 'value' ? [value] : [key, value]
    if (printed.some((bytes) => bytes?.equals(marker)))
      throw new CommandError(
        `Offset ${offset} of ${place.topic}-${place.partition} has the text of --null-marker: choose another one`,
      )
    return format({ key: key ?? marker, value: value ?? marker, offset, timestamp, headers }, place)
  }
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
  output: Output,
  place: Place,
  records: Iterable<BoundedRecord>,
  end = Infinity,
): Promise<void> {
  const { terminal, format, progress, left: limit } = output
  const out: Uint8Array[] = []
  let count = 0
  let bytes = 0
  let writtenBytes = 0
  try {
    for (const record of records) {
      if (count >= limit || record.offset >= end) break
      if (record.overLimit !== undefined) {
        output.hasSkipped = true
        terminal.err(
          `Offset ${record.offset} of ${place.topic}-${place.partition} is skipped. ${record.overLimit}.\n`,
        )
        continue
      }
      const formatted = format(record, place)
      const line = formatted instanceof Promise ? await formatted : formatted
      const lineBytes = typeof line === 'string' ? Buffer.from(line) : line
      out.push(lineBytes, NEWLINE)
      bytes += lineBytes.length
      count++
      if (bytes - writtenBytes < WRITE_BYTES) continue
      await terminal.out(Buffer.concat(out.splice(0)))
      writtenBytes = bytes
    }
  } finally {
    // Also those before a record that cannot be decoded.
    progress.add(count, bytes)
    if (out.length > 0) await terminal.out(Buffer.concat(out))
  }
  output.left -= count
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
