// The events of a cluster's timeline (ADR 0062). Brokers record them, and clients merge them.
import { listed } from '@samsa/stdx'

export const EVENT_KINDS = [
  'controller',
  'broker',
  'election',
  'isr',
  'reassignment',
  'topic',
  'config',
  'access',
  'rebalance',
  'alert',
] as const

export type EventKind = (typeof EVENT_KINDS)[number]

export interface ClusterEvent {
  /** The same on all nodes that know the event. */
  readonly id: string
  /** By the clock of the node that has decided it. */
  readonly timeMs: number
  readonly kind: EventKind
  readonly severity: 'note' | 'warning' | 'critical'
  /** A sentence. Like `cause` it names none of `topics`, since a reader may see only some. */
  readonly summary: string
  readonly cause?: string | undefined
  readonly brokers?: readonly number[] | undefined
  /** `partitions` is empty if it concerns the whole topic. */
  readonly topics?: readonly EventTopic[] | undefined
  readonly group?: string | undefined
}

export interface EventTopic {
  readonly name: string
  readonly partitions: readonly number[]
}

export type EventContent = Omit<ClusterEvent, 'id' | 'timeMs'>

/** An event must meet all that is given. */
export interface EventFilter {
  readonly fromMs?: number | undefined
  /** Not included. */
  readonly toMs?: number | undefined
  readonly kinds?: readonly string[] | undefined
  readonly topic?: string | undefined
  readonly group?: string | undefined
  readonly broker?: number | undefined
}

/** Returns the event, with only the topic of the filter; undefined if it does not match. */
export function filterEvent(event: ClusterEvent, filter: EventFilter): ClusterEvent | undefined {
  const { fromMs = -Infinity, toMs = Infinity, kinds = [], topic, group, broker } = filter
  if (event.timeMs < fromMs || event.timeMs >= toMs) return undefined
  if (kinds.length > 0 && !kinds.includes(event.kind)) return undefined
  if (group !== undefined && event.group !== group) return undefined
  if (broker !== undefined && event.brokers?.includes(broker) !== true) return undefined
  if (topic === undefined) return event
  const found = event.topics?.find(({ name }) => name === topic)
  return found && { ...event, topics: [found] }
}

/** What an event is about, such as `orders-0, orders-1` or `group billing`. */
export function eventSubject({
  topics = [],
  group,
}: Pick<ClusterEvent, 'topics' | 'group'>): string {
  if (group !== undefined) return `group ${group}`
  const names = topics
    .toSorted((a, b) => Number(a.name.startsWith('_')) - Number(b.name.startsWith('_')))
    .flatMap(({ name, partitions }) =>
      partitions.length === 0 ? name : partitions.map((partition) => `${name}-${partition}`),
    )
  return listed(names)
}

/** A partition before or after a change. */
export interface PartitionRoles {
  /** -1: none. */
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** The other replicas that have all committed records (KIP-966); undefined if not known. */
  readonly elr?: readonly number[]
}

const MAX_VALUE_LENGTH = 200

/**
 * Collects the changes of one moment. The same change to many partitions becomes one event, so that
 * a failed broker causes a few events and not thousands.
 */
export class EventList {
  readonly #entries = new Map<string, { content: EventContent; topics: Map<string, number[]> }>()
  /** Of the changes that are added from now on. */
  cause: string | undefined

  add(content: EventContent, topic?: string, partition?: number): void {
    const key = `${content.summary}\n${this.cause}\n${content.group}\n${topic === undefined}`
    const entry = this.#entries.get(key) ?? {
      content: { cause: this.cause, ...content },
      topics: new Map(),
    }
    this.#entries.set(key, entry)
    if (topic === undefined) return
    if (!entry.topics.has(topic)) entry.topics.set(topic, [])
    if (partition !== undefined) entry.topics.get(topic)?.push(partition)
  }

  partitionChanged(
    topic: string,
    partition: number,
    before: PartitionRoles,
    after: PartitionRoles,
  ): void {
    const add = (content: EventContent): void => this.add(content, topic, partition)
    if (after.leader !== before.leader) add(describeElection(before, after))
    const left = without(before.isr, after.isr)
    const joined = without(after.isr, before.isr)
    const added = without(after.replicas, before.replicas)
    const removed = without(before.replicas, after.replicas)
    const change = (
      kind: EventKind,
      brokers: number[],
      what: string,
      severity: ClusterEvent['severity'] = 'note',
    ) =>
      brokers.length > 0 &&
      add({ kind, severity, brokers, summary: `${brokerList(brokers)} ${what}.` })
    change('isr', without(left, removed), 'left the ISR', 'warning')
    change('isr', joined, 'joined the ISR')
    change('reassignment', added, 'got a new replica')
    change('reassignment', removed, 'gave up a replica')
  }

  /** `undefined` means not set, and `null` a value that is secret. */
  configChanged(
    resource: {
      readonly topic?: string
      readonly group?: string
      readonly owner?: string
      readonly brokers?: number[]
    },
    name: string,
    before: string | null | undefined,
    after: string | null | undefined,
  ): void {
    const { topic, owner, ...about } = resource
    const shown = (value: string): string =>
      JSON.stringify(
        value.length > MAX_VALUE_LENGTH ? `${value.slice(0, MAX_VALUE_LENGTH)}…` : value,
      )
    const set = typeof after === 'string' ? `was set to ${shown(after)}` : 'was set'
    const earlier = typeof before === 'string' ? ` (before: ${shown(before)})` : ''
    const summary = `${name}${owner ? ` of ${owner}` : ''} ${after === undefined ? 'was removed' : set}${earlier}.`
    this.add({ kind: 'config', severity: 'note', summary, ...about }, topic)
  }

  topicCreated(topic: string): void {
    this.add({ kind: 'topic', severity: 'note', summary: 'The topic was created.' }, topic)
  }

  topicDeleted(topic: string): void {
    this.add({ kind: 'topic', severity: 'warning', summary: 'The topic was deleted.' }, topic)
  }

  partitionAdded(topic: string, partition: number): void {
    this.add(
      { kind: 'topic', severity: 'note', summary: 'The partition was added.' },
      topic,
      partition,
    )
  }

  /** Returns the events, with the ids `idPrefix-N`, and starts again. */
  take(idPrefix: string, timeMs: number): ClusterEvent[] {
    const events = Array.from(this.#entries.values(), ({ content, topics }, index) => ({
      id: `${idPrefix}-${index}`,
      timeMs,
      ...content,
      ...(topics.size > 0 && {
        topics: Array.from(topics, ([name, partitions]) => ({ name, partitions })),
      }),
    }))
    this.#entries.clear()
    this.cause = undefined
    return events
  }
}

function describeElection(before: PartitionRoles, after: PartitionRoles): EventContent {
  const { leader } = after
  const brokers = [before.leader, leader].filter((id) => id >= 0)
  const election = { kind: 'election', brokers } as const
  if (leader < 0)
    return {
      ...election,
      severity: 'critical',
      summary: `No leader follows broker ${before.leader}.`,
    }
  const elected = `Broker ${leader} became the leader${before.leader < 0 ? '' : ` instead of ${before.leader}`}`
  return isCleanElection(before, after)
    ? { ...election, severity: 'note', summary: `${elected}.` }
    : { ...election, severity: 'critical', summary: `${elected}, and may lack records.` }
}

/** Whether the new leader of a partition has all committed records. */
export function isCleanElection(before: PartitionRoles, after: PartitionRoles): boolean {
  const { replicas, isr, elr = replicas } = before
  // The replica that completes a reassignment joins the ISR and becomes the leader at once.
  const isHandover = before.leader >= 0 && !after.replicas.includes(before.leader)
  return isHandover || replicas.length === 1 || [...isr, ...elr].includes(after.leader)
}

function without(ids: readonly number[], others: readonly number[]): number[] {
  return ids.filter((id) => !others.includes(id)).sort((a, b) => a - b)
}

function brokerList(ids: readonly number[]): string {
  return `${ids.length === 1 ? 'Broker' : 'Brokers'} ${ids.join(', ')}`
}
