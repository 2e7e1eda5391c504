import { backoffMs, sleep } from '@samsa/ports'
import { errorCodes } from '@samsa/protocol'
import { asError } from '@samsa/stdx'
import { timedOut } from '../deadline.ts'
import { KafkaClientError } from '../kafka-client-error.ts'
import { isRetriable, mayPass, retrying } from '../retry.ts'
import type { AdminContext, AdminOptions } from './admin-context.ts'
import { Outcomes } from './outcomes.ts'

/** Receives the outcome of each requested key. A key without an outcome is requested again. */
export interface OutcomeSink<K, T> {
  done(key: K, result: T): void
  failed(key: K, error: Error): void
  /**
   * Retries at the same node after the backoff. `reason` is the cause of the error if the timeout
   * passes.
   */
  again(key: K, reason: Error): void
  /** Looks up the node of the key again, then retries there. */
  relocate(key: K, reason: Error): void
  /**
   * Decides by the error code: done, retried at another node, retried at the same node, or failed.
   */
  settle(
    key: K,
    response: { readonly errorCode: number; readonly errorMessage?: string | null },
    result: () => T,
  ): void
}

/** An operation on keys for which different nodes are responsible. */
export interface KeyedOperation<K, T> {
  readonly what: string
  /**
   * Returns the node of each key. Missing keys are looked up again, unless they were reported as
   * failed.
   */
  locate(
    keys: readonly K[],
    sink: Pick<OutcomeSink<K, T>, 'failed' | 'again'>,
  ): Promise<Map<K, number>>
  /** Sends the request for these keys to their node. If it throws, the keys are retried or fail. */
  ask(nodeId: number, keys: readonly K[], sink: OutcomeSink<K, T>): Promise<void>
}

/** After these errors the leader or coordinator is looked up again. */
const RELOCATING: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorCodes.LEADER_NOT_AVAILABLE,
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.NOT_COORDINATOR,
  errorCodes.KAFKA_STORAGE_ERROR,
  errorCodes.FENCED_LEADER_EPOCH,
  errorCodes.UNKNOWN_LEADER_EPOCH,
  errorCodes.UNKNOWN_TOPIC_ID,
])

/**
 * Kafka's AdminApiDriver: looks up the node of each key, sends the requests, and retries keys with
 * retriable errors until each has its outcome or the timeout has passed.
 */
export async function drive<K, T>(
  context: AdminContext,
  keys: Iterable<K>,
  options: AdminOptions,
  operation: KeyedOperation<K, T>,
): Promise<Outcomes<T, K>> {
  const { world } = context.cluster
  const { clock, random } = world
  const outcomes = new Outcomes<T, K>()
  /** The keys without an outcome, each with its node if that is known. */
  const open = new Map<K, number | undefined>()
  for (const key of keys) open.set(key, undefined)
  const order = [...open.keys()]
  let lastReason: Error | undefined
  const sink: OutcomeSink<K, T> = {
    done(key, result) {
      if (open.delete(key)) outcomes.set(key, result)
    },
    failed(key, error) {
      if (open.delete(key)) outcomes.set(key, error)
    },
    again(_key, reason) {
      lastReason = reason
    },
    relocate(key, reason) {
      lastReason = reason
      if (open.has(key)) open.set(key, undefined)
    },
    settle(key, response, result) {
      if (response.errorCode === 0) return sink.done(key, result())
      const error = new KafkaClientError(response.errorCode, response.errorMessage)
      if (RELOCATING.has(error.code)) sink.relocate(key, error)
      else if (error.retriable) sink.again(key, error)
      else sink.failed(key, error)
    },
  }
  const round = async (): Promise<void> => {
    const unlocated = [...open].flatMap(([key, nodeId]) => (nodeId === undefined ? [key] : []))
    if (unlocated.length > 0) {
      for (const [key, nodeId] of await operation.locate(unlocated, sink))
        if (open.has(key)) open.set(key, nodeId)
    }
    await Promise.all(
      [...byNode(open)].map(
        async ([nodeId, requested]) => await askNode(nodeId, requested, operation, sink),
      ),
    )
  }
  const deadlineMs = clock.monotonicMs() + context.timeoutMs(options)
  for (let rounds = 0; open.size > 0; rounds++) {
    try {
      // A node that does not respond must not hold up the timeout or the signal.
      await retrying(
        world,
        operation.what,
        { ...options, timeoutMs: deadlineMs - clock.monotonicMs(), retries: 0 },
        round,
      )
    } catch (error) {
      if (!mayPass(error)) throw error
      if (isRetriable(error)) lastReason = asError(error)
    }
    if (open.size === 0) break
    const waitMs = backoffMs(rounds, random, context.cluster.retryBackoff)
    if (rounds >= context.cluster.retries || clock.monotonicMs() + waitMs > deadlineMs) {
      const error = timedOut(operation.what, context.timeoutMs(options), lastReason)
      for (const key of [...open.keys()]) sink.failed(key, error)
      break
    }
    await sleep(clock, waitMs, options.signal)
  }
  return new Outcomes<T, K>(
    order.flatMap((key) =>
      outcomes.has(key) ? [[key, outcomes.get(key) as T | Error] as const] : [],
    ),
  )
}

async function askNode<K, T>(
  nodeId: number,
  keys: readonly K[],
  operation: KeyedOperation<K, T>,
  sink: OutcomeSink<K, T>,
): Promise<void> {
  try {
    await operation.ask(nodeId, keys, sink)
  } catch (error) {
    const reason = asError(error)
    const passes = isRetriable(reason)
    for (const key of keys) {
      if (passes) sink.relocate(key, reason)
      else sink.failed(key, reason)
    }
  }
}

function byNode<K>(open: ReadonlyMap<K, number | undefined>): Map<number, K[]> {
  const nodes = new Map<number, K[]>()
  for (const [key, nodeId] of open) {
    if (nodeId === undefined) continue
    const same = nodes.get(nodeId)
    if (same === undefined) nodes.set(nodeId, [key])
    else same.push(key)
  }
  return nodes
}
