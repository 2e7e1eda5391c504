// The settings of all databases. Names and defaults are Debezium's, so that its configurations work
// unchanged.
import { setting, valid } from '@samsa/connect'
import type { ConfigOf, Setting } from '@samsa/connect'
import { parseHosts } from './capture/hosts.ts'
import { patternsOf } from './patterns.ts'

/** A validator for the strings that `parse` accepts. */
export function parsedBy(
  description: string,
  parse: (text: string) => unknown,
): ReturnType<typeof valid.that> {
  return valid.that(description, (text) => {
    try {
      parse(text)
      return undefined
    } catch (error) {
      return `Expected ${description}. ${String(error)}`
    }
  })
}

const regularExpressions = parsedBy('regular expressions, separated by commas', patternsOf)

export const patterns = (doc: string, ...aliases: string[]): Setting<string> =>
  setting.string({ default: '', valid: regularExpressions, doc, aliases })

const topicName = valid.that('a topic name', (text) =>
  /^[\w.-]+$/.test(text) ? undefined : 'Use only letters, digits, ".", "_" and "-"',
)
const adjustments = ['none', 'avro', 'avro_unicode'] as const

const snapshotModes = [
  'initial',
  'when_needed',
  'always',
  'initial_only',
  'no_data',
  'never',
] as const
export const timeModes = [
  'adaptive',
  'adaptive_time_microseconds',
  'connect',
  'isostring',
  'microseconds',
  'nanoseconds',
] as const

/** Those that MongoDB has too. */
export const commonSettings = {
  'topic.prefix': setting.string({
    aliases: ['database.server.name'],
    importance: 'HIGH',
    valid: topicName,
    doc: 'The start of all topic names. It also identifies the offset.',
  }),
  'snapshot.mode': setting.choice(snapshotModes, {
    synonyms: { schema_only: 'no_data', exported: 'initial' },
    default: 'initial',
    doc: '`initial` reads the tables at the first start, `when_needed` also after a gap in the log, `always` at each start, `no_data` and `never` not at all. `initial_only` does not stream. Without a snapshot, a gap fails the task.',
  }),
  'snapshot.delay.ms': setting.long({
    default: 0,
    valid: valid.atLeast(0),
    doc: 'The wait before the first snapshot, or one after a gap.',
  }),
  'streaming.delay.ms': setting.long({
    default: 0,
    valid: valid.atLeast(0),
    doc: 'The wait between that snapshot and the log.',
  }),
  'snapshot.include.collection.list': patterns(
    'The captured tables that the initial snapshot reads. Empty means all.',
  ),
  'signal.data.collection': setting.string({
    default: '',
    doc: 'A table with the columns id, type and data, whose new rows are signals.',
  }),
  'signal.enabled.channels': setting.list({
    default: ['source'],
    valid: valid.listOf({ empty: true, allowed: ['source', 'kafka'] }),
    doc: 'Whether signals come from the signal table, from a topic, or both.',
  }),
  'signal.kafka.topic': setting.string({
    default: '',
    doc: 'That topic, with one partition. Empty means the topic prefix and `-signal`.',
  }),
  'signal.kafka.bootstrap.servers': setting.string({
    default: '',
    doc: "The cluster of that topic, with credentials in `signal.consumer.*`. Empty means the worker's.",
  }),
  'incremental.snapshot.chunk.size': setting.int({
    default: 1024,
    valid: valid.atLeast(1),
    doc: 'The rows of one query.',
  }),
  'skipped.operations': setting.list({
    aliases: ['truncate.handling.mode'],
    synonyms: { include: 'none', skip: 't' },
    default: ['t'],
    valid: valid.that('c, u, d, t or none', (text) =>
      /^(none|[cudt](,[cudt])*)?$/.test(text) ? undefined : 'Use c, u, d, t or none',
    ),
    doc: 'The operations without events: create, update, delete, truncate.',
  }),
  'tombstones.on.delete': setting.boolean({
    default: true,
    doc: 'Whether a record without a value follows each delete event.',
  }),
  'provide.transaction.metadata': setting.boolean({
    default: false,
    doc: 'Whether to write the boundaries of transactions.',
  }),
  'extended.headers.enabled': setting.boolean({
    default: true,
    doc: 'Whether events have the `__debezium.context` headers.',
  }),
  'heartbeat.interval.ms': setting.int({
    default: 0,
    valid: valid.atLeast(0),
    doc: 'The time between heartbeat records. 0 means none.',
  }),
  'topic.heartbeat.prefix': setting.string({
    aliases: ['heartbeat.topics.prefix'],
    default: '__debezium-heartbeat',
    valid: topicName,
    doc: 'The start of the heartbeat topic.',
  }),
  'topic.transaction': setting.string({
    default: 'transaction',
    valid: topicName,
    doc: 'The end of the topic for transactions.',
  }),
  'topic.delimiter': setting.string({
    default: '.',
    valid: topicName,
    doc: 'The separator within topic names.',
  }),
  'schema.name.adjustment.mode': setting.choice(adjustments, {
    default: 'none',
    doc: 'How schema names become valid Avro names.',
  }),
  'max.batch.size': setting.int({
    default: 2048,
    valid: valid.atLeast(1),
    doc: 'The most rows or log messages in one poll.',
  }),
  'row.removal.accept.list': patterns(
    'The tables or collections that may lose rows without delete events, as when a partition is dropped or another table takes their name. For other tables the task fails then, because copies would keep those rows.',
  ),
  'server.silence.timeout.ms': setting.int({
    default: 20_000,
    valid: valid.atLeast(100),
    doc: 'How long the server may give no sign of life before the task warns and reconnects. A slow query on a server that responds has no limit.',
  }),
  'lag.warning.ms': setting.long({
    default: 60_000,
    valid: valid.atLeast(0),
    doc: 'The status has a warning while the capture is further behind the database. 0 means never.',
  }),
  'errors.max.retries': setting.int({
    default: -1,
    valid: valid.atLeast(-1),
    doc: 'How often in a row to reconnect. -1 means no limit.',
  }),
  'retriable.restart.connector.wait.ms': setting.long({
    default: 10_000,
    valid: valid.atLeast(0),
    doc: 'The longest wait to reconnect.',
  }),
}

export type CommonConfig = ConfigOf<typeof commonSettings>

/** Those of all SQL databases. */
export const captureSettings = {
  ...commonSettings,
  'database.hostname': setting.string({
    importance: 'HIGH',
    valid: parsedBy('host[:port],…', (text) => parseHosts(text, 1)),
    doc: 'The address of the server, or those of a primary and its replicas, such as `a,b:5433`.',
  }),
  'database.user': setting.string({
    importance: 'HIGH',
    doc: 'A user who may read the tables and replicate.',
  }),
  'database.password': setting.password({
    importance: 'HIGH',
    default: '',
    doc: 'The password of the user.',
  }),
  'database.sslrootcert': setting.string({
    default: '',
    doc: 'A PEM file with the trusted certificates.',
  }),
  'database.sslcert': setting.string({
    default: '',
    doc: 'A PEM file with the certificate of the client.',
  }),
  'database.sslkey': setting.string({ default: '', doc: 'A PEM file with the key of the client.' }),
  'database.sslpassword': setting.password({ default: '', doc: 'The password of that key.' }),
  'table.include.list': patterns(
    'The tables to capture, as `schema.table` or `database.table`. Empty means all.',
    'table.whitelist',
  ),
  'table.exclude.list': patterns('The tables not to capture.', 'table.blacklist'),
  'column.include.list': patterns(
    'The columns in values, as `schema.table.column`. Empty means all.',
    'column.whitelist',
  ),
  'column.exclude.list': patterns(
    'The columns to omit from values. Keys keep them.',
    'column.blacklist',
  ),
  'column.text.list': patterns(
    'The columns that are strings with the text of the database, in keys and values. Such a field holds each value of its column.',
  ),
  'event.converting.failure.handling.mode': setting.choice(['fail', 'warn', 'skip'], {
    default: 'fail',
    doc: 'What a value does that its field cannot hold, such as NaN in a decimal or a zero date. With `warn` and `skip` it becomes null or a near value, and its column gets a warning.',
  }),
  'column.propagate.source.type': patterns(
    'The columns whose SQL type, length and scale become parameters of their schema.',
  ),
  'datatype.propagate.source.type': patterns('The same by type, as `schema.table.type`.'),
  'message.key.columns': setting.string({
    default: '',
    valid: valid.that('table:columns;…', (text) =>
      text.split(';').every((rule) => /^\s*$|.:./.test(rule))
        ? undefined
        : 'Write each rule as table:column,column',
    ),
    doc: 'Keys other than the primary key, such as `public.orders:shop,number;public.users:mail`.',
  }),
  'key.rewrite.accept.list': patterns(
    'The tables whose key columns DDL may rewrite, as a change of their type does. For other tables the task fails then, because copies would keep the old keys.',
  ),
  'snapshot.automatic.max.rows': setting.long({
    default: null,
    valid: valid.atLeast(0),
    doc: 'A table whose rows change or join the capture without events, as by a new column with a default, gets a snapshot beside the stream. A table with more rows than this only gets a warning, until a signal starts its snapshot. By default there is no limit. With 0 there are only warnings. The limit does not apply to a new table whose first inserts may have had no events.',
  }),
  'snapshot.select.statement.overrides': setting.list({
    default: [],
    doc: 'The tables that a snapshot reads with the query in `snapshot.select.statement.overrides.TABLE`. It must return all captured columns.',
  }),
  'snapshot.truncate.after.gap': setting.boolean({
    default: false,
    doc: 'Whether a truncate event precedes the snapshot after a gap in the log, so that copies lose the rows that were deleted in the gap.',
  }),
  'skip.messages.without.change': setting.boolean({
    default: false,
    doc: 'Whether to omit updates that change no captured column.',
  }),
  'heartbeat.action.query': setting.string({
    default: '',
    doc: 'A statement that runs with each heartbeat.',
  }),
  'field.name.adjustment.mode': setting.choice(adjustments, {
    aliases: ['sanitize.field.names'],
    synonyms: { true: 'avro', false: 'none' },
    default: 'none',
    doc: 'How column names become valid Avro names.',
  }),
  'decimal.handling.mode': setting.choice(['precise', 'double', 'string'], {
    default: 'precise',
    doc: 'The form of decimal numbers.',
  }),
  'binary.handling.mode': setting.choice(['bytes', 'base64', 'base64-url-safe', 'hex'], {
    default: 'bytes',
    doc: 'The form of bytes.',
  }),
  'time.precision.mode': setting.choice(timeModes, {
    default: 'adaptive',
    doc: 'The form of dates and times without a time zone.',
  }),
}

export type CaptureConfig = ConfigOf<typeof captureSettings>

export const signalTopic = (config: CommonConfig): string =>
  config['signal.kafka.topic'] || `${config['topic.prefix']}-signal`

/** The signal topic, if the connector reads it from the worker's cluster. */
export function signalTopics(config: CommonConfig): string[] {
  const isRead = config['signal.enabled.channels'].includes('kafka')
  return isRead && config['signal.kafka.bootstrap.servers'] === '' ? [signalTopic(config)] : []
}
