import type { OutgoingHeader, PlainRecord, ProducerRecord, retryHeaders } from '@samsa/client'
import { redactText } from '@samsa/stdx'
import { parseSettings } from '../api/settings.ts'
import { ConnectError, javaClassOf } from '../data/errors.ts'
import { formatTrace } from '../task/failure.ts'
import type { ErrorCounters, Place } from './error-policy.ts'
import { deadLetterSettings } from './error-settings.ts'
import type { PipelineSetup } from './setup.ts'

/** Keeps a letter within the size limit of its topic when an error quotes a large value. */
const MAX_HEADER_CHARACTERS = 8192
/** The thread of a task does not load the client. */
const TOPIC_HEADER: typeof retryHeaders.errorTopic = 'samsa-error-topic'

export type ConsumedRecord = Omit<PlainRecord<Buffer | null, Buffer | null>, 'timestampType'>

/**
 * Creates the topic with one partition if it is missing. Returns a function that resolves when a
 * record is acknowledged.
 */
export type OpenDeadLetters = (
  topic: string,
  replicationFactor: number,
) => Promise<(record: ProducerRecord) => Promise<unknown>>

export interface DeadLetters {
  send(record: ConsumedRecord, place: Place, error: Error): void
  /**
   * Resolves when all letters are acknowledged. After one has failed it always rejects, so that no
   * later commit passes its record.
   */
  flush(): Promise<void>
}

/** Returns undefined if the connector has no dead-letter topic. */
export async function createDeadLetters(
  setup: PipelineSetup,
  open: OpenDeadLetters,
  counters: ErrorCounters,
): Promise<DeadLetters | undefined> {
  const config = parseSettings(deadLetterSettings, setup.properties)
  const topic = config['errors.deadletterqueue.topic.name']
  if (topic === '') return undefined
  const produce = await open(topic, config['errors.deadletterqueue.topic.replication.factor'])
  const namesTopic = setup.workerProperties['errors.deadletterqueue.topic.header.enable'] === 'true'
  const pending = new Set<Promise<void>>()
  let failure: ConnectError | undefined

  async function write(record: ConsumedRecord, added: readonly OutgoingHeader[]): Promise<void> {
    const { key, value, headers, timestamp } = record
    counters['deadletterqueue-produce-requests']++
    try {
      await produce({
        topic,
        key,
        value,
        headers: [...headers, ...added],
        ...(timestamp >= 0 && { timestampMs: timestamp }),
      })
    } catch (cause) {
      counters['deadletterqueue-produce-failures']++
      failure ??= new ConnectError(
        `Could not write ${positionOf(record)} to the dead-letter topic ${topic}: ${String(cause)}`,
        { cause },
      )
    }
  }

  return {
    send(record, place, error) {
      const origin = namesTopic ? [{ key: TOPIC_HEADER, value: record.topic }] : []
      const added = config['errors.deadletterqueue.context.headers.enable']
        ? contextHeaders(setup, record, place, error)
        : origin
      const written = write(record, added).finally(() => pending.delete(written))
      pending.add(written)
    },
    async flush() {
      await Promise.all(pending)
      if (failure !== undefined) throw failure
    },
  }
}

export function positionOf({
  topic,
  partition,
  offset,
}: Pick<ConsumedRecord, 'topic' | 'partition' | 'offset'>): string {
  return `${topic}-${partition} at offset ${offset}`
}

function contextHeaders(
  setup: PipelineSetup,
  record: ConsumedRecord,
  place: Place,
  error: Error,
): OutgoingHeader[] {
  const context = {
    topic: record.topic,
    partition: record.partition,
    offset: record.offset,
    'connector.name': setup.connectorName,
    'task.id': setup.taskId,
    stage: place.stage,
    'class.name': place.className,
    'exception.class.name': javaClassOf(error),
    'exception.message': redactText(error.message, setup.secrets ?? []),
    'exception.stacktrace': redactText(formatTrace(error), setup.secrets ?? []),
  }
  return Object.entries(context).map(([name, value]) => ({
    key: `__connect.errors.${name}`,
    value: String(value).slice(0, MAX_HEADER_CHARACTERS),
  }))
}
