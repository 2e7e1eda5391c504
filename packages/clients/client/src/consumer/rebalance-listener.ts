import { checkOptions } from '../configuration/other-names.ts'
import type { TopicPartition } from '../topic-partition.ts'

/**
 * Kafka's ConsumerRebalanceListener. Its functions are called within `poll`, or while an iteration
 * waits for the next record, never while the caller processes one. They may return promises; the
 * rebalance waits for them. If a function throws, `poll` throws this error.
 */
export interface RebalanceListener {
  /**
   * The member has been assigned these additional partitions. The function may call `seek`. The
   * list is empty if no partition was added.
   */
  assigned?(partitions: readonly TopicPartition[]): void | Promise<void>
  /**
   * These partitions are about to be revoked. Auto commit has already run; the function may commit
   * other offsets.
   */
  revoked?(partitions: readonly TopicPartition[]): void | Promise<void>
  /**
   * The group has already assigned these partitions to other members, so offsets can no longer be
   * committed. Without this function `revoked` is called instead.
   */
  lost?(partitions: readonly TopicPartition[]): void | Promise<void>
  /**
   * Called before `lost` if a blocked event loop has ended the session. A commit in this function
   * succeeds if the group has no other member, and rejects with a CommitFailedError otherwise.
   */
  lastCommit?(partitions: readonly TopicPartition[]): void | Promise<void>
}

/** A pattern in RE2 syntax that the broker evaluates (KIP-848). */
export class SubscriptionPattern {
  readonly pattern: string
  constructor(pattern: string) {
    this.pattern = pattern
  }
  /** Returns the pattern as it was given, without delimiters. */
  toString(): string {
    return this.pattern
  }
}

/**
 * Throws a TypeError if the arguments of `subscribe` have the format of another client, which can
 * happen in JavaScript.
 */
export function checkSubscription(topics: unknown, listener: RebalanceListener): void {
  const isList = Array.isArray(topics) && topics.every((topic) => typeof topic === 'string')
  const isPattern = topics instanceof RegExp || topics instanceof SubscriptionPattern
  const isSubscription = isList || isPattern || typeof topics === 'string'
  if (!isSubscription)
    throw new TypeError(
      "subscribe() expects topic names, such as subscribe(['orders']), or a RegExp. To start from the beginning of a topic, set autoOffsetReset: 'earliest' in the configuration of the consumer",
    )
  // An instance of a class may have other members besides the functions of a listener.
  const prototype: unknown = Object.getPrototypeOf(listener)
  if (prototype === Object.prototype || prototype === null)
    checkOptions('The listener of subscribe()', listener, [
      'assigned',
      'revoked',
      'lost',
      'lastCommit',
    ])
}
