// A canonical key has other bytes than `JSON.stringify` gives it, unless the program has created
// its properties in that order. If the topic has earlier keys from such a serializer, equal keys
// are then in two partitions. Only the user knows, so a serializer tells them.
import type { Properties } from './plain-data.ts'

const CHECKED_KEYS = 100

interface Warner {
  emitWarning(message: string, type: string): void
}

export class KeyOrderCheck {
  readonly #counts = new Map<string, number>()
  readonly #wayOut: string
  readonly #process: Warner

  /** `wayOut` ends the message. */
  constructor(wayOut: string, process: Warner) {
    this.#wayOut = wayOut
    this.#process = process
  }

  /** Warns once for each topic, if `order` changes the order of one of its first keys. */
  check(topic: string, given: unknown, order: () => unknown): void {
    const count = this.#counts.get(topic) ?? 0
    if (count >= CHECKED_KEYS) return
    const change = describeReordering(given, order())
    this.#counts.set(topic, change === undefined ? count + 1 : CHECKED_KEYS)
    if (change === undefined) return
    this.#process.emitWarning(
      `A key for topic ${topic} has ${change}, so that equal keys have equal bytes. If the topic ` +
        `has keys in the former order, they are in other partitions. ${this.#wayOut}`,
      'SamsaKeyOrderWarning',
    )
  }
}

const isObject = (value: unknown): value is Properties =>
  typeof value === 'object' && value !== null

function describeReordering(before: unknown, after: unknown): string | undefined {
  if (!isObject(before) || !isObject(after)) return undefined
  const shared = (one: object, other: object): string[] =>
    Object.keys(one).filter((name) => Object.hasOwn(other, name))
  const [names, writtenNames] = [shared(before, after), shared(after, before)]
  if (names.join() !== writtenNames.join())
    return `the properties ${names.join(', ')}, and is written as ${writtenNames.join(', ')}`
  return names
    .map((name) => describeReordering(before[name], after[name]))
    .find((change) => change !== undefined)
}
