import { tmpdir } from 'node:os'
import { join } from 'node:path'

import { ConfigError } from '@samsa/client'
import type { AdminConfig, ConsumerConfig, KafkaConfig, ProducerConfig } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import { camelName } from '@samsa/settings'
import type { InputOf, ValuesOf } from '@samsa/settings'

import type { SharedMemory } from '../runtime/shared-memory.ts'
import { UNSUPERVISED } from '../task/supervisor.ts'
import type { Supervisor } from '../task/supervisor.ts'
import { streamsKeys } from './streams-keys.ts'

/** The settings of one client or of the internal topics: an object, or keys with Kafka's prefix. */
const PREFIXES = {
  consumer: 'consumer.',
  mainConsumer: 'main.consumer.',
  restoreConsumer: 'restore.consumer.',
  globalConsumer: 'global.consumer.',
  producer: 'producer.',
  admin: 'admin.',
  topic: 'topic.',
  clientTags: 'client.tag.',
} as const

type Section = keyof typeof PREFIXES
type Settings = Readonly<Record<string, unknown>>

interface Sections {
  /** For all three consumers. */
  readonly consumer?: ConsumerConfig
  readonly mainConsumer?: ConsumerConfig
  readonly restoreConsumer?: ConsumerConfig
  readonly globalConsumer?: ConsumerConfig
  readonly producer?: ProducerConfig
  readonly admin?: AdminConfig
  /** For all internal topics, with Kafka's names. */
  readonly topic?: Readonly<Record<string, string | number>>
  /** Describe where this instance runs, for `rack.aware.assignment.tags`. */
  readonly clientTags?: Readonly<Record<string, string>>
  readonly clientRack?: string
}

/** For a program that runs many topologies on one event loop, such as a SQL server. */
interface Hosting {
  /** The budget that they share. */
  readonly sharedMemory?: SharedMemory
  /** Limits the work for one record. */
  readonly supervisor?: Supervisor
}

/**
 * The configuration of an application. Keys are in camelCase or have Kafka's names;
 * docs/reference/streams-config.md lists them.
 */
export type StreamsConfig = InputOf<typeof streamsKeys> &
  KafkaConfig &
  Hosting &
  Sections & { readonly [name: `${string}.${string}`]: unknown }

export interface StreamsValues
  extends
    ValuesOf<typeof streamsKeys>,
    Readonly<Record<Exclude<Section, 'topic' | 'clientTags'>, Settings>> {
  readonly isExactlyOnce: boolean
  readonly sharedMemory: SharedMemory | undefined
  readonly supervisor: Supervisor
  /** The settings of clients that have no prefix, in camelCase. */
  readonly clients: Settings
  readonly topic: Readonly<Record<string, string>>
  readonly clientTags: Readonly<Record<string, string>>
  /** The configuration as it was passed. */
  readonly given: Settings
  readonly warnings: readonly string[]
}

const FORMER_NAMES: ReadonlyMap<string, string> = new Map([
  ['cacheMaxBytesBuffering', 'statestoreCacheMaxBytes'],
  ['defaultDeserializationExceptionHandler', 'deserializationExceptionHandler'],
  ['defaultProductionExceptionHandler', 'productionExceptionHandler'],
])
/** Read by operators or by KafkaStreams itself. */
const READ_ELSEWHERE = /^(?:__|world$|logger$|sharedMemory$|supervisor$)/
const EXACTLY_ONCE_COMMIT_INTERVAL_MS = 100

/** Throws a ConfigError that names the key and the allowed values. */
export function readStreamsConfig(config: StreamsConfig): StreamsValues {
  const given: Settings = Object.fromEntries(
    Object.entries(config).filter(([, value]) => value !== undefined),
  )
  const { own, clients } = unprefixed(given)
  const { values, given: names, warnings } = toolkit.readConfig(streamsKeys, own)
  if (values.applicationId === '')
    throw new ConfigError('application.id', 'The configuration application.id is required')
  if (values.topologyModule && (config.sharedMemory ?? config.supervisor))
    throw new ConfigError(
      'topology.module',
      'The workers of topology.module cannot have sharedMemory or a supervisor',
    )
  const clientTags = asText(section(given, 'clientTags'))
  const untagged = values.rackAwareAssignmentTags.find((tag) => !Object.hasOwn(clientTags, tag))
  if (untagged !== undefined)
    throw new ConfigError(
      'rack.aware.assignment.tags',
      `rack.aware.assignment.tags contains ${untagged}, but client.tag.${untagged} is not set`,
    )
  const isExactlyOnce = values.processingGuarantee === 'exactly_once_v2'
  const ofClient = (name: Section): Settings =>
    Object.fromEntries(section(given, name).map(([key, value]) => [camelName(key), value]))
  return {
    ...values,
    commitIntervalMs:
      isExactlyOnce && !names.has('commit.interval.ms')
        ? EXACTLY_ONCE_COMMIT_INTERVAL_MS
        : values.commitIntervalMs,
    watermarks: values.maxTaskIdleMs < 0 && !names.has('watermarks') ? 'none' : values.watermarks,
    stateDir: values.stateDir === '' ? join(tmpdir(), 'samsa-streams') : values.stateDir,
    isExactlyOnce,
    sharedMemory: config.sharedMemory,
    supervisor: config.supervisor ?? UNSUPERVISED,
    clients,
    consumer: ofClient('consumer'),
    mainConsumer: ofClient('mainConsumer'),
    restoreConsumer: ofClient('restoreConsumer'),
    globalConsumer: ofClient('globalConsumer'),
    producer: ofClient('producer'),
    admin: ofClient('admin'),
    topic: asText(section(given, 'topic')),
    clientTags,
    given,
    warnings,
  }
}

function unprefixed(given: Settings): { own: Settings; clients: Settings } {
  const clientNames = new Set(
    Object.keys(toolkit.clientKeys)
      .filter((name) => !(name in streamsKeys))
      .map(camelName),
  )
  const givenNames = new Set(Object.keys(given).map(camelName))
  const own: Record<string, unknown> = {}
  const clients: Record<string, unknown> = {}
  for (const [name, value] of Object.entries(given)) {
    const camel = camelName(name)
    const isOfSection =
      name in PREFIXES || Object.values(PREFIXES).some((prefix) => name.startsWith(prefix))
    if (isOfSection || READ_ELSEWHERE.test(camel)) continue
    const successor = FORMER_NAMES.get(camel)
    if (clientNames.has(camel)) clients[camel] = value
    else if (successor === undefined || !givenNames.has(successor)) own[successor ?? name] = value
  }
  return { own, clients }
}

function section(given: Settings, name: Section): [string, unknown][] {
  const nested = given[name] ?? {}
  if (typeof nested !== 'object')
    throw new ConfigError(name, `The configuration ${name} must be an object with settings`)
  const prefix = PREFIXES[name]
  const prefixed = Object.entries(given).filter(([key]) => key.startsWith(prefix))
  return [
    ...Object.entries(nested),
    ...prefixed.map(([key, value]): [string, unknown] => [key.slice(prefix.length), value]),
  ]
}

function asText(entries: readonly [string, unknown][]): Record<string, string> {
  return Object.fromEntries(entries.map(([name, value]) => [name, String(value)]))
}
