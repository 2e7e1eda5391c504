import type { ShareRecord } from '@samsa/client'
import { openShareConsumer } from '../cluster/clients.ts'
import { nextRecords } from '../console/console-consumer.ts'
import { buildFormatter, givenProperties } from '../console/consumer-setup.ts'
import type { Formatter } from '../console/formatter.ts'
import { logError } from '../java/log-line.ts'
import { JoptChecks, parseOrShowUsage } from '../options/jopt.ts'
import type { JoptOptions } from '../options/jopt.ts'
import type { Tool, ToolIo } from '../tool-io.ts'
import { consoleShareOptions } from './options.ts'

const LOGGER = 'org.apache.kafka.tools.consumer.ConsoleShareConsumer'
const NAME = 'console-share-consumer'

/** `kafka-console-share-consumer`. */
export const consoleShareConsumer: Tool = async (io, args) => {
  const options = parseOrShowUsage(io, consoleShareOptions, args)
  const checks = new JoptChecks(io, consoleShareOptions, options)
  checks.helpOrVersion('Reads a topic in a share group and prints its records.')
  if (!options.has('topic')) checks.usage('--topic is a required argument')
  checks.required('bootstrap-server')
  if (options.has('reject') && options.has('release'))
    checks.usage('At most one of --reject and --release may be specified.')
  const { given, group = NAME } = givenProperties(io, options, checks, 'consumer-config')
  const formatter = await buildFormatter(io, options, checks)
  const fixed = {
    'group.id': group,
    'bootstrap.servers': options.text('bootstrap-server'),
    'share.acknowledgement.mode': 'explicit',
  }
  try {
    await consume(
      io,
      options,
      new Map([['client.id', NAME], ...given, ...Object.entries(fixed)]),
      formatter,
    )
    return 0
  } catch (error) {
    logError(io, LOGGER, 'Unknown error when running consumer', error)
    return 1
  }
}

async function consume(
  io: ToolIo,
  options: JoptOptions,
  properties: ReadonlyMap<string, string>,
  formatter: Formatter,
): Promise<void> {
  const [most = Infinity, timeoutMs = Infinity] = [
    options.int('max-messages'),
    options.int('timeout-ms'),
  ].map((limit = -1) => (limit < 0 ? undefined : limit))
  const consumer = await openShareConsumer(properties)
  const outcome = options.has('reject') ? 'reject' : options.has('release') ? 'release' : 'accept'
  let count = 0
  try {
    consumer.subscribe(options.text('topic'))
    while (count < most && (await io.written())) {
      const records = await nextRecords(io, consumer, timeoutMs, LOGGER)
      if (records === undefined) return
      const printed: ShareRecord[] = []
      try {
        for (const record of records.slice(0, most - count)) {
          count++
          if (print(io, options, formatter, record)) printed.push(record)
          else record.reject()
        }
      } finally {
        if (await io.written()) for (const record of printed) record[outcome]()
      }
    }
  } finally {
    await consumer.close()
    io.err(`Processed a total of ${count} messages\n`)
    if (options.has('enable-systest-events')) io.out('shutdown_complete\n')
  }
}

/** Returns false if the record must be rejected. */
function print(
  io: ToolIo,
  options: JoptOptions,
  formatter: Formatter,
  record: ShareRecord,
): boolean {
  try {
    const text = formatter(record)
    if (text !== undefined) io.out(text)
    return true
  } catch (error) {
    if (!options.has('reject-message-on-error')) throw error
    logError(io, LOGGER, 'Error processing message, rejecting this message', error)
    return false
  }
}
