import type { Awaitable } from '../api/connector.ts'
import type { SinkTaskContext } from '../api/sink.ts'
import { ConnectError } from '../data/errors.ts'
import type { SinkRecord } from '../data/record.ts'
import type { SchemaAndValue } from '../data/value.ts'
import { createDeadLetters, positionOf } from './dead-letters.ts'
import type { ConsumedRecord, OpenDeadLetters } from './dead-letters.ts'
import { errorCounters, ErrorPolicy, storing } from './error-policy.ts'
import type { ErrorCounters, Step } from './error-policy.ts'
import { createConverters, createTransforms } from './setup.ts'
import type { Converters, PipelineSetup } from './setup.ts'
import { SkipLog } from './skip-log.ts'

export interface SinkPipeline {
  readonly counters: Readonly<ErrorCounters>
  /**
   * Returns undefined for a record that was filtered or skipped. Rejects if the task has to fail,
   * or stops during retries.
   */
  convert(record: ConsumedRecord): Awaitable<SinkRecord | undefined>
  readonly reportError: SinkTaskContext['reportError']
  readonly skip: SinkTaskContext['skip']
  /** Logs the skipped records whose line is due, or `all`. */
  logSkips(all?: boolean): void
  /** Waits for the dead letters. If it rejects, the task must fail without a commit. */
  flush(): Promise<void>
}

/**
 * `consumed` survives the copies that transforms make, so that a dead letter has the original
 * bytes.
 */
type Draft = { -readonly [K in keyof SinkRecord]: SinkRecord[K] } & {
  readonly consumed?: ConsumedRecord | undefined
}

/**
 * Builds the converters, transforms and dead-letter queue of a sink task. Throws ConfigException.
 */
export async function sinkPipeline(
  setup: PipelineSetup,
  openDeadLetters: OpenDeadLetters,
): Promise<SinkPipeline> {
  const steps = converterSteps(await createConverters(setup))
  for (const { className, instance } of createTransforms(setup))
    steps.push({ stage: 'TRANSFORMATION', className, run: instance })
  const counters = errorCounters()
  const deadLetters = await createDeadLetters(setup, openDeadLetters, counters)
  const policy = new ErrorPolicy<ConsumedRecord>(setup, {
    counters,
    position: positionOf,
    deadLetter: (...letter) => deadLetters?.send(...letter),
  })
  const skipLog = new SkipLog<SinkRecord>(setup, ({ originalTopic, originalPartition, offset }) =>
    positionOf({ topic: originalTopic, partition: originalPartition, offset }),
  )
  const reports = deadLetters !== undefined || policy.config['errors.log.enable']
  /** Kept, because a connector can catch what `reportError` throws. */
  let intolerable: unknown

  function reportError({ consumed }: Draft, error: unknown): void {
    try {
      if (consumed === undefined)
        throw new ConnectError('reportError needs a record that put has received', { cause: error })
      policy.fail(
        consumed,
        { stage: 'TASK_PUT', className: 'org.apache.kafka.connect.sink.SinkTask' },
        error,
      )
    } catch (failure) {
      intolerable ??= failure
      throw failure
    }
  }

  return {
    counters,
    reportError: reports ? reportError : undefined,
    skip(record, reason, details) {
      counters['total-records-skipped']++
      skipLog.add('warn', reason, record, details)
    },
    logSkips(all) {
      policy.skipLog.write(all)
      skipLog.write(all)
    },
    convert(consumed) {
      const { topic, partition, offset, timestamp } = consumed
      const draft: Draft = {
        topic,
        partition,
        offset,
        timestamp: timestamp < 0 ? undefined : timestamp,
        keySchema: null,
        key: null,
        valueSchema: null,
        value: null,
        headers: [],
        originalTopic: topic,
        originalPartition: partition,
        consumed: reports ? consumed : undefined,
      }
      return policy.run(steps, draft, consumed)
    },
    async flush() {
      await deadLetters?.flush()
      if (intolerable !== undefined) throw intolerable
    },
  }
}

function converterSteps({ key, value, header }: Converters): Step<Draft, ConsumedRecord>[] {
  return [
    {
      stage: 'KEY_CONVERTER',
      className: key.className,
      run: (draft, consumed) =>
        storing(draft, key.instance.read(consumed.key, draft.topic, consumed), setKey),
    },
    {
      stage: 'VALUE_CONVERTER',
      className: value.className,
      run: (draft, consumed) =>
        storing(draft, value.instance.read(consumed.value, draft.topic, consumed), setValue),
    },
    {
      stage: 'HEADER_CONVERTER',
      className: header.className,
      run(draft, { headers }) {
        if (headers.length > 0)
          draft.headers = headers.map((recordHeader) => ({
            key: recordHeader.key,
            ...header.instance.read(recordHeader.value),
          }))
        return draft
      },
    },
  ]
}

function setKey(draft: Draft, { schema, value }: SchemaAndValue): Draft {
  draft.keySchema = schema
  draft.key = value
  return draft
}

function setValue(draft: Draft, { schema, value }: SchemaAndValue): Draft {
  draft.valueSchema = schema
  draft.value = value
  return draft
}
