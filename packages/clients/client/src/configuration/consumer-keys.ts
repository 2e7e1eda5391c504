import { boolean, custom, int, nonEmpty, oneOf, string } from '@samsa/settings'
import type { Assignor } from '../group/assignors/assignor.ts'
import { assignors } from '../group/assignors/assignors.ts'
import { deserializers } from '../consumer/records/deserializer.ts'
import type { Deserializer, DeserializerName } from '../consumer/records/deserializer.ts'
import type { ConsumerInterceptor } from '../consumer/interceptor.ts'
import { parseResetStrategy } from '../consumer/positions/offset-reset.ts'
import type { ResetStrategy } from '../consumer/positions/offset-reset.ts'
import { connectionKeys, retriesKey, securityKeys } from './common-keys.ts'
import { serializationName } from './other-names.ts'

/** The names of Kafka's assignors. */
export type AssignorName = 'range' | 'roundrobin' | 'sticky' | 'cooperative-sticky'

/** Properties files contain the class names of Java's assignors. */
const assignorClasses: ReadonlyMap<string, AssignorName> = new Map([
  ['org.apache.kafka.clients.consumer.RangeAssignor', 'range'],
  ['org.apache.kafka.clients.consumer.RoundRobinAssignor', 'roundrobin'],
  ['org.apache.kafka.clients.consumer.StickyAssignor', 'sticky'],
  ['org.apache.kafka.clients.consumer.CooperativeStickyAssignor', 'cooperative-sticky'],
])

function parseAssignor(given: unknown): Assignor | undefined {
  if (typeof given === 'string') {
    const name = assignorClasses.get(given.trim()) ?? given.trim()
    return assignors.find((assignor) => assignor.name === name)
  }
  return typeof given === 'object' && given !== null && 'assign' in given
    ? (given as Assignor)
    : undefined
}

function deserializer(part: string) {
  return custom<Deserializer<unknown> | undefined, Deserializer<unknown> | DeserializerName>(
    'deserializer',
    undefined,
    `a function, or one of ${Object.keys(deserializers).join(', ')}`,
    `Converts the bytes of ${part}s, when a ${part} is first read. Without a deserializer, a ${part} is a Buffer or null.`,
    (given) => {
      if (typeof given === 'function') return given
      const name = serializationName(given)
      return Object.hasOwn(deserializers, name)
        ? (deserializers[name as DeserializerName] as Deserializer<unknown>)
        : undefined
    },
    { initialText: 'returns a Buffer' },
  )
}

/** The keys of a consumer: Kafka's ConsumerConfig. */
export const consumerKeys = {
  ...connectionKeys,
  ...securityKeys,
  retries: { ...retriesKey, isOwn: true },
  'group.id': nonEmpty(
    'The consumer group of this consumer. Without a group it can neither subscribe nor commit offsets.',
  ),
  'group.instance.id': nonEmpty(
    'The id of a static member (KIP-345). When the member goes away, its partitions stay assigned to it until `session.timeout.ms` has passed.',
  ),
  'group.protocol': oneOf(
    'classic',
    ['classic', 'consumer'],
    'The group protocol. With `classic` one of the members assigns the partitions, with `consumer` the broker does (KIP-848).',
  ),
  'group.remote.assignor': string(
    undefined,
    'The assignor on the broker for `group.protocol=consumer`: `uniform` or `range`. By default the broker chooses one.',
  ),
  'partition.assignment.strategy': custom<
    readonly Assignor[],
    readonly (AssignorName | Assignor)[]
  >(
    'list',
    assignors.filter(
      (assignor) => assignor.name === 'range' || assignor.name === 'cooperative-sticky',
    ),
    'a list of range, roundrobin, sticky, cooperative-sticky (or their classes in Java) and assignors',
    'The assignors that this member of a classic group supports, in order of preference. If all of them are cooperative, rebalances are incremental.',
    (given) => {
      const all = (
        typeof given === 'string'
          ? given.split(',').filter((name) => name.trim() !== '')
          : [...given]
      ).map(parseAssignor)
      const found = all.filter((assignor) => assignor !== undefined)
      return found.length === all.length && found.length > 0 ? found : undefined
    },
    { initialText: '`range,cooperative-sticky`' },
  ),
  'session.timeout.ms': int(
    45_000,
    { min: 0 },
    'Classic groups: the broker removes a member from the group if it receives no heartbeat for this time.',
  ),
  'heartbeat.interval.ms': int(
    3000,
    { min: 0 },
    'Classic groups: the time between two heartbeats. Should be at most a third of `session.timeout.ms`.',
  ),
  'heartbeat.thread': {
    ...oneOf(
      'auto',
      ['auto', 'always', 'after-block'],
      'When the thread starts that sends heartbeats while the event loop is blocked. `after-block`: once the event loop has been blocked for a second. `auto`: also when the group has other members. `always`: before the first record.',
    ),
    isOwn: true,
  },
  'max.poll.interval.ms': int(
    300_000,
    { min: 1 },
    'The longest time between two polls. A consumer that takes longer leaves the group and joins it again with the next poll.',
  ),
  'max.poll.records': int(500, { min: 1 }, 'The largest number of records that one poll returns.'),
  'enable.auto.commit': boolean(
    true,
    'Whether the consumer commits its positions automatically: periodically, before partitions are revoked, and when it closes.',
    {
      initialText: '`true` with a group',
    },
  ),
  'auto.commit.interval.ms': int(5000, { min: 0 }, 'The time between two automatic commits.'),
  'auto.offset.reset': custom<
    ResetStrategy,
    'earliest' | 'latest' | 'none' | `by_duration:${string}`
  >(
    'string',
    { to: 'latest' },
    'earliest, latest, none, or by_duration: and an ISO 8601 duration such as by_duration:P3DT6H',
    'Where to start reading if the group has no committed offset, or if the offset is no longer in the log. `by_duration:` starts that long ago (KIP-1106).',
    parseResetStrategy,
    { initialText: '`latest`' },
  ),
  'fetch.min.bytes': int(
    1,
    { min: 0 },
    'The broker waits until it has this many bytes before it responds to a fetch, but no longer than `fetch.max.wait.ms`.',
  ),
  'fetch.max.bytes': int(
    52_428_800,
    { min: 0 },
    'The largest size of a fetch response. A single batch that is larger is returned anyway.',
  ),
  'fetch.max.wait.ms': int(
    500,
    { min: 0 },
    'The longest time that the broker waits for `fetch.min.bytes`.',
  ),
  'max.partition.fetch.bytes': int(
    1_048_576,
    { min: 0 },
    'The largest number of bytes per partition in a fetch response. A single batch that is larger is returned anyway.',
  ),
  'prefetch.max.bytes': int(
    8_388_608,
    { min: 1 },
    'The memory for records that are fetched, decompressed or queued for handlers, for all partitions together. One fetch, poll or batch gets a quarter of it. The default grows to four times `max.partition.fetch.bytes` or `fetch.min.bytes`, and to `fetch.max.bytes` if that is set.',
    {
      isOwn: true,
    },
  ),
  'isolation.level': oneOf(
    'read_uncommitted',
    ['read_uncommitted', 'read_committed'],
    'Which transactional records the consumer returns: all of them, or with `read_committed` only those of committed transactions.',
  ),
  'check.crcs': boolean(true, 'Whether the consumer verifies the checksum of each batch.'),
  'client.rack': string(
    '',
    'The rack of this client. If the brokers allow it, the consumer fetches from replicas in the same rack (KIP-392), and assignors prefer partitions that have such replicas.',
  ),
  'allow.auto.create.topics': boolean(
    true,
    'Whether the broker may create a topic that does not exist when the consumer subscribes to it. The broker must have `auto.create.topics.enable=true`.',
  ),
  'exclude.internal.topics': boolean(
    true,
    'Whether a subscription by pattern excludes internal topics.',
  ),
  'default.api.timeout.ms': int(
    60_000,
    { min: 0 },
    'The timeout of calls that do not specify `timeoutMs`.',
  ),
  'connections.max.idle.ms': int(
    540_000,
    { min: -1 },
    'The client closes a connection that has been idle for this time. With -1 it keeps idle connections open.',
  ),
  'receive.buffer.bytes': int(
    65_536,
    { min: -1 },
    'The size of the receive buffer of the socket.',
    {
      noEffect: 'Node.js sizes the socket buffers',
    },
  ),
  'enable.metrics.push': boolean(
    true,
    'Whether the client sends its metrics to brokers that subscribe to them (KIP-714).',
  ),
  'key.deserializer': deserializer('key'),
  'value.deserializer': deserializer('value'),
  'interceptor.classes': custom<
    readonly ConsumerInterceptor<unknown, unknown>[],
    readonly ConsumerInterceptor<unknown, unknown>[]
  >(
    'list',
    [],
    'a list of interceptors',
    'Interceptors. They are called in this order before `poll` returns records and after offsets are committed.',
    (given) => (Array.isArray(given) ? given : undefined),
    { initialText: 'none' },
  ),
}
