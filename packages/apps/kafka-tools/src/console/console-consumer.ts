import type { Consumer, ConsumerRecord, OperationOptions } from '@samsa/client'
import { ToolExit } from '@samsa/terminal'
import { kafkaError } from '../cluster/kafka-error.ts'
import { openConsumer } from '../cluster/clients.ts'
import { logError } from '../java/log-line.ts'
import { JavaError, stackTrace } from '../java/java-error.ts'
import { topicPattern } from '../topics/topic-filter.ts'
import type { Tool, ToolIo } from '../tool-io.ts'
import { consumerSetup } from './consumer-setup.ts'
import type { ConsumerSetup } from './consumer-setup.ts'

const LOGGER = 'org.apache.kafka.tools.consumer.ConsoleConsumer'
/** The timeout of a poll. After each poll the tool checks for an interruption. */
const POLL_MS = 1000
const REBALANCE_PROTOCOL_HINT =
  'The consumer rebalance protocol (KIP-848) is production-ready! Set group.protocol=consumer to try it out. See https://kafka.apache.org/documentation/#consumer_rebalance_protocol\n'

/** `kafka-console-consumer`. */
export const consoleConsumer: Tool = async (io, args) => {
  let setup: ConsumerSetup
  try {
    setup = await consumerSetup(io, args)
  } catch (error) {
    if (error instanceof ToolExit || !(error instanceof JavaError)) throw error
    io.err(`Exception in thread "main" ${stackTrace(error)}`)
    return 1
  }
  try {
    const protocol = setup.properties.get('group.protocol')
    const consumer = await openConsumer(setup.properties)
    const usesClassicGroup =
      setup.partition === undefined &&
      (protocol === undefined || protocol.toLowerCase() === 'classic')
    if (usesClassicGroup) io.err(REBALANCE_PROTOCOL_HINT)
    const progress: Progress = { count: 0 }
    try {
      subscribe(consumer, setup)
      await printAll(io, consumer, setup, progress)
    } finally {
      await consumer.close().catch(() => {})
      io.err(`Processed a total of ${progress.count} messages\n`)
      if (setup.options.has('enable-systest-events')) io.out('shutdown_complete\n')
    }
    return 0
  } catch (error) {
    logError(io, LOGGER, 'Unknown error when running consumer', error)
    return 1
  }
}

interface Progress {
  /** The number of records that were given to the formatter. */
  count: number
}

/**
 * Prints records until the maximum is reached, no record arrives for the timeout, the pipe is
 * closed, or the tool is interrupted.
 */
async function printAll(
  io: ToolIo,
  consumer: Consumer,
  setup: ConsumerSetup,
  progress: Progress,
): Promise<void> {
  const most = setup.maxMessages < 0 ? Infinity : setup.maxMessages
  while (progress.count < most && !io.interrupted.aborted && (await io.written())) {
    const records = await nextRecords(io, consumer, setup.timeoutMs)
    if (records === undefined) return
    let printed = 0
    try {
      for (const record of records.slice(0, most - progress.count)) {
        progress.count++
        print(io, record, setup)
        printed++
      }
    } finally {
      giveBack(consumer, (await io.written()) ? records.slice(printed) : records)
    }
  }
}

function print(io: ToolIo, record: ConsumerRecord, setup: ConsumerSetup): void {
  try {
    const text = setup.formatter(record)
    if (text !== undefined) io.out(text)
  } catch (error) {
    if (!setup.options.has('skip-message-on-error')) throw error
    logError(io, LOGGER, 'Error processing message, skipping this message', error)
  }
}

/** undefined ends the consumer: after its timeout, or after an error, which is logged. */
export async function nextRecords<Item>(
  io: ToolIo,
  consumer: { poll(options: OperationOptions): Promise<Iterable<Item>> },
  timeoutMs: number,
  logger = LOGGER,
): Promise<readonly Item[] | undefined> {
  const startMs = io.clock.nowMs()
  try {
    while (!io.interrupted.aborted) {
      const records = [
        ...(await consumer.poll({
          timeoutMs: Math.min(timeoutMs, POLL_MS),
          signal: io.interrupted,
        })),
      ]
      if (records.length > 0) return records
      if (io.clock.nowMs() - startMs > timeoutMs) throw kafkaError('REQUEST_TIMED_OUT', 'null')
    }
  } catch (error) {
    if (io.interrupted.aborted) return undefined
    logError(io, logger, 'Error processing message, terminating consumer process', error)
  }
  return undefined
}

function subscribe(consumer: Consumer, setup: ConsumerSetup): void {
  const topic = setup.options.value('topic')
  if (topic === undefined) {
    consumer.subscribe(topicPattern(setup.options.text('include')))
    return
  }
  if (setup.partition === undefined) {
    consumer.subscribe([topic])
    return
  }
  const place = { topic, partition: setup.partition }
  consumer.assign([place])
  if (setup.offset === 'earliest') consumer.seekToBeginning([place])
  else if (setup.offset === 'latest') consumer.seekToEnd([place])
  else consumer.seek(place, setup.offset)
}

/**
 * Moves the positions back before the fetched records that were not printed, so that these are not
 * committed.
 */
export function giveBack(consumer: Consumer, records: Iterable<ConsumerRecord>): void {
  const first = new Map<string, ConsumerRecord>()
  for (const record of records) {
    const key = `${record.topic}-${record.partition}`
    if (!first.has(key)) first.set(key, record)
  }
  for (const record of first.values()) {
    try {
      consumer.seek(record, record.offset)
    } catch {
      // Another member has the partition now.
    }
  }
}
