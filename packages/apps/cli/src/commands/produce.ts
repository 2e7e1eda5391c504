import { createReadStream } from 'node:fs'
import { Producer } from '@samsa/client'
import type { Cluster, OutgoingHeader, ProducerRecord } from '@samsa/client'
import { unlessAborted } from '@samsa/ports'
import { compressionTypes } from '@samsa/protocol'
import type { CompressionType } from '@samsa/protocol'
import { asBuffer } from '@samsa/stdx'
import { closingOf, codeAfter, CommandError, lines, Progress } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { clientProperties, withClusterOf } from '../connection.ts'
import { keyAndValue } from '../options.ts'
import { payloadWriter, warnOfKeySchema } from './payloads.ts'
import type { PayloadOptions } from './payloads.ts'

type Writers = Readonly<Record<'key' | 'value', (text: Uint8Array) => Uint8Array | null>>

export interface ProduceOptions extends PayloadOptions {
  /** A file instead of standard input. */
  readonly file?: string
  readonly partition?: number
  /** The text between key and value. Without it the whole line is the value. */
  readonly keySeparator?: string
  /** Each line is the key of a tombstone. */
  readonly tombstones?: boolean
  /** A key or a value with this text is null. */
  readonly nullMarker?: string
  readonly header: readonly string[]
  readonly acks: string
  readonly compression: string
  readonly batchSize: number
  readonly linger: number
  readonly quiet: boolean
  /** `json` prints the summary to standard output. */
  readonly output?: string
}

/**
 * Each line of the input becomes a record, byte for byte unless it has a format or the topic has a
 * schema. Returns the exit code.
 */
export async function produce(
  terminal: Terminal,
  topic: string,
  options: ProduceOptions,
): Promise<number> {
  const compression = parseCompression(options.compression)
  const acks = parseAcks(options.acks)
  const headers = options.header.map(parseHeader)
  const { tombstones = false, nullMarker } = options
  const hasKeys = tombstones || options.keySeparator !== undefined
  if (options.keyMessage !== undefined && !hasKeys)
    throw new CommandError('--key-message needs --key-separator')
  if (options.keyFormat !== undefined && options.keyFormat !== 'bytes' && !hasKeys)
    throw new CommandError('--key-format needs --key-separator')
  const properties = await clientProperties(options)
  // The file may be that of an application, whose serializers and transactions do not apply.
  const maxRequestSize = properties['max.request.size']
  const send = async (cluster: Cluster): Promise<number> => {
    const producer = new Producer(cluster, {
      maxRequestSize: maxRequestSize === undefined ? undefined : Number(maxRequestSize),
      acks,
      compressionType: compression,
      batchSize: options.batchSize,
      lingerMs: options.linger,
    })
    await unlessAborted(producer.prepare(topic), terminal.interrupted)
    const { length } = (await cluster.topic(topic)).partitions
    if ((options.partition ?? 0) >= length)
      throw new CommandError(
        `${topic} has no partition ${options.partition}, only 0 to ${length - 1}`,
      )
    const load = async (part: keyof Writers) =>
      orNull(
        nullMarker,
        await unlessAborted(payloadWriter(cluster, topic, part, options), terminal.interrupted),
      )
    const write: Writers = {
      key: hasKeys ? await load('key') : (key) => key,
      value: tombstones ? () => null : await load('value'),
    }
    if (!hasKeys && options.valueFormat !== 'bytes') await warnOfKeySchema(terminal, topic, options)
    const source =
      options.file === undefined
        ? terminal.stdin
        : createReadStream(options.file, { highWaterMark: 256 * 1024 })
    const isTyped = terminal.isTty?.stdin === true && options.file === undefined
    if (isTyped && !options.quiet)
      terminal.err(`Each line that you type becomes a record of ${topic}. Ctrl-D ends.\n`)
    const progress = new Progress(terminal, 'produced', isTyped || options.quiet)
    try {
      for await (const some of lines(source)) {
        for (const line of some) {
          producer.enqueue(parseRecord(line, topic, options, headers, write))
          progress.add(1, line.length)
          if (!producer.hasRoom) await unlessAborted(producer.room(), terminal.interrupted)
        }
        // Reading a file does not stop by itself.
        terminal.interrupted.throwIfAborted()
      }
    } finally {
      await finish(terminal, producer, progress, topic, options)
    }
    return codeAfter(terminal.interrupted)
  }
  return await withClusterOf(properties, send, { world: options.world })
}

/**
 * Waits for the acknowledgements, after an interruption only briefly, and prints how many records
 * were acknowledged.
 */
async function finish(
  terminal: Terminal,
  producer: Producer,
  progress: Progress,
  topic: string,
  options: ProduceOptions,
): Promise<void> {
  try {
    await producer.close(closingOf(terminal.interrupted))
  } finally {
    const { records, ...rest } = progress.totals
    const lost = records - acknowledged(producer)
    if (options.output === 'json') {
      const summary =
        lost === 0
          ? { records, ...rest }
          : { records: records - lost, unacknowledged: lost, seconds: rest.seconds }
      await terminal.out(`${JSON.stringify({ topic, ...summary })}\n`)
    } else if (lost > 0)
      terminal.err(
        `${records - lost} of ${records} records were acknowledged. The others may or may not have been written.\n`,
      )
    else if (!options.quiet) progress.finish()
  }
}

function acknowledged(producer: Producer): number {
  return producer.metrics().find(({ name }) => name === 'record-acknowledged-total')?.value ?? 0
}

function orNull(marker: string | undefined, write: Writers['key']): Writers['key'] {
  if (marker === undefined) return write
  const bytes = Buffer.from(marker)
  return (text) => (bytes.equals(text) ? null : write(text))
}

function parseRecord(
  line: Uint8Array,
  topic: string,
  options: ProduceOptions,
  headers: readonly OutgoingHeader[],
  write: Writers,
): ProducerRecord {
  const { keySeparator, partition } = options
  const place = partition === undefined ? { topic, headers } : { topic, partition, headers }
  if (options.tombstones === true) return { ...place, key: write.key(line), value: null }
  if (keySeparator === undefined) return { ...place, value: write.value(line) }
  const bytes = asBuffer(line)
  const at = bytes.indexOf(keySeparator)
  if (at < 0)
    throw new CommandError(
      `No key separator '${keySeparator}' in line '${bytes.subarray(0, 80).toString()}': every line must be key${keySeparator}value`,
    )
  return {
    ...place,
    key: write.key(bytes.subarray(0, at)),
    value: write.value(bytes.subarray(at + Buffer.byteLength(keySeparator))),
  }
}

function parseHeader(text: string): OutgoingHeader {
  const [key, value] = keyAndValue('--header', text)
  return { key, value }
}

function parseCompression(text: string): CompressionType {
  const found = compressionTypes.find((type) => type === text)
  if (found === undefined)
    throw new CommandError(
      `Unknown compression '${text}': use one of ${compressionTypes.join(', ')}`,
    )
  return found
}

function parseAcks(text: string): -1 | 0 | 1 {
  if (text === 'all' || text === '-1') return -1
  if (text === '0') return 0
  if (text === '1') return 1
  throw new CommandError(`Invalid acks '${text}': use all, 1 or 0`)
}
