import { atLeast, listOf, oneOf } from '../value/index.ts'
import { int, list, long, string } from '../key.ts'

/** Listeners, connections, requests and their limits. */
export const networkKeys = {
  listeners: list(
    ['PLAINTEXT://:9092'],
    'HIGH',
    'Addresses this node listens on, each as `name://host:port`. An empty host is every interface; names that are not security protocols need an entry in `listener.security.protocol.map`.',
    { valid: listOf({ empty: false }), update: 'per-broker' },
  ),
  'advertised.listeners': list(
    null,
    'HIGH',
    'Addresses that clients and other brokers are told to connect to, where they differ from `listeners` (behind NAT, in containers). `0.0.0.0` cannot be advertised.',
    { valid: listOf({ empty: false, orNull: true }) },
  ),
  'listener.security.protocol.map': string(
    'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'LOW',
    'Security protocol of each listener name, as `name:protocol` pairs. It may contain names that are not used.',
    { update: 'per-broker' },
  ),
  'inter.broker.listener.name': string(
    null,
    'MEDIUM',
    'Listener for connections between brokers. By default the one with the name of `security.inter.broker.protocol`.',
  ),
  'security.inter.broker.protocol': string(
    'PLAINTEXT',
    'MEDIUM',
    'Security protocol between brokers, when `inter.broker.listener.name` is not set.',
    { valid: oneOf('PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL') },
  ),
  'early.start.listeners': list(
    null,
    'HIGH',
    'Listeners opened before the authorizer is ready. Without it those of the controller.',
    {
      valid: listOf({ empty: true, orNull: true }),
      pending: 'not built',
    },
  ),
  'socket.send.buffer.bytes': int(
    102400,
    'HIGH',
    'Send buffer of each accepted socket in bytes; -1 leaves it to the operating system.',
  ),
  'socket.receive.buffer.bytes': int(
    102400,
    'HIGH',
    'Receive buffer of each accepted socket in bytes; -1 leaves it to the operating system.',
  ),
  'socket.request.max.bytes': int(
    104857600,
    'HIGH',
    'Largest request in bytes; a connection that announces a larger one is closed.',
    {
      valid: atLeast(1),
    },
  ),
  'socket.listen.backlog.size': int(
    50,
    'MEDIUM',
    "Connections that may wait in the operating system's queue before they are accepted.",
    {
      valid: atLeast(1),
    },
  ),
  'max.connections': int(
    2147483647,
    'MEDIUM',
    'Maximum number of open connections on this broker; a listener may have its own limit by the `listener.name.` prefix.',
    { valid: atLeast(0), update: 'cluster-wide' },
  ),
  'max.connections.per.ip': int(
    2147483647,
    'MEDIUM',
    'Maximum number of open connections from one address.',
    {
      valid: atLeast(0),
      update: 'cluster-wide',
    },
  ),
  'max.connections.per.ip.overrides': string(
    '',
    'MEDIUM',
    'Limits for single addresses, as `host:count` pairs separated by commas.',
    {
      update: 'cluster-wide',
    },
  ),
  'max.connection.creation.rate': int(
    2147483647,
    'MEDIUM',
    'New connections accepted per second on this broker; a listener may have its own limit by the `listener.name.` prefix.',
    { valid: atLeast(0), update: 'cluster-wide' },
  ),
  'connections.max.idle.ms': long(
    600000,
    'MEDIUM',
    'A connection without traffic for this many milliseconds is closed.',
  ),
  'connection.failed.authentication.delay.ms': int(
    100,
    'LOW',
    'Pause in milliseconds before a connection whose authentication failed is closed, to slow down guessing.',
    { valid: atLeast(0) },
  ),
  'queued.max.requests': int(
    500,
    'HIGH',
    'Requests that may wait for a handler before no more are read from the sockets.',
    {
      valid: atLeast(1),
    },
  ),
  'queued.max.request.bytes': long(
    -1,
    'MEDIUM',
    'Bytes of requests that may wait before no more are read from the sockets; -1 sets no limit.',
  ),
  'num.network.threads': int(
    3,
    'HIGH',
    'The most threads for TLS handshakes and encryption, which all listeners share. If it is not set, Samsa uses at most one less than the number of cores. They start under load; see network.threads.mode. A change applies to new connections.',
    {
      valid: atLeast(1),
      update: 'cluster-wide',
    },
  ),
  'num.io.threads': int(
    8,
    'HIGH',
    'The most threads that check and decompress the compressed batches of producers. They start under load. Samsa uses at most one for each core and for each 512 MiB of a container, and none on a single core.',
    {
      valid: atLeast(1),
      update: 'cluster-wide',
    },
  ),
  'background.threads': int(
    10,
    'HIGH',
    'Threads for background work in Kafka. Samsa schedules it on its event loop and a small worker pool.',
    { valid: atLeast(1), update: 'cluster-wide', pending: 'Java threads' },
  ),
  'request.timeout.ms': int(
    30000,
    'HIGH',
    'Longest time in milliseconds for which a request of this node waits for its response.',
  ),
  'socket.connection.setup.timeout.ms': long(
    10000,
    'MEDIUM',
    'Initial timeout in milliseconds for outgoing connections; it increases with each failure.',
    { pending: 'not built' },
  ),
  'socket.connection.setup.timeout.max.ms': long(
    30000,
    'MEDIUM',
    'Maximum timeout in milliseconds for outgoing connections.',
    {
      pending: 'not built',
    },
  ),
  'max.request.partition.size.limit': int(
    2000,
    'MEDIUM',
    'Maximum number of partitions in a DescribeTopicPartitions response.',
    {
      valid: atLeast(1),
    },
  ),
  'fetch.max.bytes': int(
    57671680,
    'MEDIUM',
    'Maximum size of a fetch response in bytes; a larger first batch is returned nevertheless.',
    {
      valid: atLeast(1024),
    },
  ),
  'max.incremental.fetch.session.cache.slots': int(
    1000,
    'MEDIUM',
    'Incremental fetch sessions that are remembered at a time.',
    {
      valid: atLeast(0),
    },
  ),
} as const
