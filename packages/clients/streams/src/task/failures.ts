import { DiskError } from '@samsa/ports'
import { asError, messageOf } from '@samsa/stdx'

import { streamsKeys } from '../config/streams-keys.ts'
import type { RecordContext } from '../processor/processor.ts'
import type { StreamRecord } from '../processor/record.ts'
import { CorruptStateError } from '../state/state-errors.ts'
import { deadLetterRecord } from './exception-handlers.ts'
import type {
  DeadLetterRecord,
  ErrorHandlerContext,
  HandlerResponse,
  UnsentRecord,
} from './exception-handlers.ts'
import { FutureTimestampError, TaskCorruptedError, TaskFailure } from './task-errors.ts'
import type { RawInput, TaskScope } from './task-scope.ts'

// Each function asks an exception handler and sends the dead letters. It returns if the record is
// dropped, and otherwise throws a TaskFailure.

interface Failure {
  readonly kind: 'deserialization' | 'processing' | 'production'
  /** What the task could not do. */
  readonly action: string
  readonly node: string | undefined
  readonly input: RecordContext
  readonly raw: RawInput | undefined
}

type Handler = (error: Error, context: ErrorHandlerContext) => HandlerResponse<string>

const RESULTS: readonly unknown[] = ['continue', 'fail', 'retry']

export function deserializationFailed(
  scope: TaskScope,
  thrown: unknown,
  node: string,
  input: RecordContext,
  raw: RawInput,
): void {
  const failure = {
    kind: 'deserialization',
    action: 'deserialize a record',
    node,
    input,
    raw,
  } as const
  handle(scope, thrown, failure, scope.config.deserializationExceptionHandler)
}

export function processingFailed(
  scope: TaskScope,
  thrown: unknown,
  node: string,
  record: StreamRecord | undefined,
): void {
  const action = record === undefined ? 'punctuate' : 'process a record'
  const failure = {
    kind: 'processing',
    action,
    node,
    input: scope.record,
    raw: scope.rawInput(scope.record),
  } as const
  const handler = scope.config.processingExceptionHandler
  // Like a late record, it is no reason to stop, unless the application's own handler says so.
  const isSkipped =
    thrown instanceof FutureTimestampError &&
    handler === streamsKeys['processing.exception.handler'].initial
  handle(scope, thrown, failure, (error, context) =>
    isSkipped ? 'continue' : handler(error, context, record),
  )
}

/** `retry` returns the error to throw if the handler wants to retry. */
export function productionFailed(
  scope: TaskScope,
  thrown: unknown,
  record: UnsentRecord,
  source: Pick<Failure, 'node' | 'input' | 'raw'>,
  retry?: () => TaskFailure,
): void {
  const action = `${record.origin === 'send' ? 'send a record to' : `serialize a ${record.origin} for`} topic ${record.topic}`
  const handler: Handler = (error, context) =>
    scope.config.productionExceptionHandler(error, context, record)
  handle(scope, thrown, { kind: 'production', action, ...source }, handler, retry)
}

function handle(
  scope: TaskScope,
  thrown: unknown,
  failure: Failure,
  handler: Handler,
  retry?: () => TaskFailure,
): void {
  if (thrown instanceof TaskFailure) throw thrown
  const error = asError(thrown)
  // The record is not at fault if the disk fails, so it must not be dropped.
  for (const cause of [error, error.cause]) {
    if (cause instanceof CorruptStateError) throw new TaskCorruptedError(cause.message, { cause })
    if (cause instanceof DiskError)
      throw new TaskFailure(`Task ${scope.id} cannot use its stores: ${cause.message}`, { cause })
  }
  const { kind, action, node, input, raw } = failure
  const { topic, partition, offset, timestamp } = input
  const { headers } = raw ?? input
  const source = { sourceRawKey: raw?.key ?? null, sourceRawValue: raw?.value ?? null }
  const context = {
    topic,
    partition,
    offset,
    timestamp,
    headers,
    taskId: scope.id,
    processorNodeId: node,
    ...source,
  }
  const place = `${node === undefined ? '' : ` in ${node}`}${topic === null ? '' : ` at offset ${offset} of ${topic}-${partition}`}`
  const problem = `Task ${scope.id} cannot ${action}${place}: ${error.message}`
  const { result, deadLetters } = ask(
    () => handler(error, context),
    `${problem}. The ${kind}.exception.handler has failed too`,
  )
  if (result === 'retry' && retry !== undefined) throw retry()
  const queue = scope.config.errorsDeadLetterQueueTopicName
  for (const letter of deadLetters ??
    (queue === undefined ? [] : [deadLetterRecord(queue, error, context)]))
    sendDeadLetter(scope, letter, problem, result !== 'continue')
  if (result !== 'continue')
    throw new TaskFailure(
      `${problem}. To skip such records, set ${kind}.exception.handler to 'continue'`,
      { cause: thrown },
    )
  scope.drop(`Cannot ${action}: ${error.message}`, input)
}

function ask(
  handler: () => HandlerResponse<string>,
  problem: string,
): { result: string; deadLetters?: readonly DeadLetterRecord[] } {
  try {
    const given = handler()
    const response = typeof given === 'object' ? given : { result: given }
    if (!RESULTS.includes(response.result))
      throw new TypeError("it must return 'continue' or 'fail', and not a promise")
    return response
  } catch (cause) {
    throw new TaskFailure(`${problem}: ${messageOf(cause)}`, { cause })
  }
}

function sendDeadLetter(
  scope: TaskScope,
  letter: DeadLetterRecord,
  problem: string,
  endsTask: boolean,
): void {
  const { topic, partition, timestamp = -1 } = letter
  if (scope.output.onlyFillsStores === true)
    return scope.logger?.warn(
      `${problem}. Its dead letter is not sent, because this task only fills a store from its topic`,
      { topic },
    )
  const [key, value] = [copyBytes(letter.key), copyBytes(letter.value)]
  const headers = (letter.headers ?? []).map((header) => ({
    key: header.key,
    value: copyBytes(header.value),
  }))
  const send = (): void => {
    try {
      scope.output.send(
        topic,
        partition,
        key,
        value,
        timestamp < 0 || scope.isFarAhead(timestamp) ? scope.nowMs : timestamp,
        headers,
      )
    } catch (cause) {
      if (cause instanceof TaskFailure) throw cause
      throw new TaskFailure(
        `${problem}. Its dead letter cannot be sent to ${topic}: ${messageOf(cause)}`,
        { cause },
      )
    }
  }
  const pending = scope.output.prepare?.(topic)
  if (pending === undefined) send()
  else if (endsTask && !scope.config.isExactlyOnce) {
    // A task drops its deferred steps when it is closed.
    const sending = pending.then(send).catch((error: unknown) => {
      scope.logger?.warn('Cannot send a dead letter', { topic, error: messageOf(error) })
    })
    scope.output.beforeClose?.(sending)
  } else scope.defer(pending, send)
}

function copyBytes(data: Uint8Array | string | null): Buffer | null {
  return data === null ? null : Buffer.from(data)
}
