// The settings of SET, ALTER SYSTEM and the properties of a request.
import { boolean, int, matching, oneOf } from '@samsa/settings'
import type { Key } from '@samsa/settings'
import { nearestName } from '@samsa/stdx'
import { FORMAT_NAMES } from '../formats/features.ts'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'

export interface Setting extends Key<string | number | boolean | undefined, never> {
  /** It is passed to Streams under this name. It may be written with `ksql.streams.` before it. */
  readonly isOfStreams?: true
}

function ofStreams(key: Setting): Setting {
  return { ...key, isOfStreams: true }
}

/** A switch of ksqlDB that has only one position here. Scripts that set it to that still run. */
function fixed(value: string, documentation: string): Setting {
  return oneOf(value, [value], documentation)
}

const TABLE = {
  'auto.offset.reset': ofStreams(
    oneOf(
      'latest',
      ['earliest', 'latest'],
      'Where a new query starts. A table is read from its beginning, ' +
        'unless this is set to latest and the table is not joined.',
    ),
  ),
  'processing.guarantee': ofStreams(
    oneOf(
      'exactly_once_v2',
      ['exactly_once_v2', 'at_least_once'],
      'Whether a persistent query may repeat results after a failure.',
    ),
  ),
  'commit.interval.ms': ofStreams(int(undefined, { min: 0 }, 'How often a query commits.')),
  'statestore.cache.max.bytes': ofStreams(
    int(
      undefined,
      { min: 0 },
      'The memory in which updates of the same key are merged. With 0 each update is a result.',
    ),
  ),
  'max.task.idle.ms': ofStreams(
    int(
      undefined,
      { min: -1 },
      'How long a join waits for an input without records, to process by time.',
    ),
  ),
  'buffered.records.per.partition': ofStreams(
    int(undefined, { min: 1 }, 'How many records of a partition are fetched ahead.'),
  ),
  'num.standby.replicas': ofStreams(
    int(undefined, { min: 0 }, 'How many other servers keep a copy of the state.'),
  ),
  'replication.factor': ofStreams(int(undefined, { min: -1 }, 'The replicas of internal topics.')),
  'task.timeout.ms': ofStreams(
    int(undefined, { min: 0 }, 'How long a query retries after timeouts before it fails.'),
  ),
  'producer.compression.type': ofStreams(
    oneOf(undefined, ['none', 'gzip', 'snappy', 'lz4', 'zstd'], 'How results are compressed.'),
  ),
  watermarks: ofStreams(
    oneOf(
      'all',
      ['all', 'none'],
      'Whether a query merges its partitions by time, and waits for the slowest.',
    ),
  ),
  'watermark.idle.ms': ofStreams(
    int(
      1000,
      { min: 0 },
      'How long a record that is not of the present waits for new records in other partitions.',
    ),
  ),
  'watermark.max.ahead.ms': ofStreams(
    int(
      3_600_000,
      { min: -1 },
      'A record whose time is further ahead of the clock becomes a dead letter; -1 for no limit.',
    ),
  ),
  'window.close.idle.ms': ofStreams(
    int(
      undefined,
      { min: -1 },
      'After this time without records, windows close by the clock, so that EMIT FINAL emits.',
    ),
  ),
  'ksql.functions.collect_list.limit': int(
    undefined,
    { min: 1 },
    'The most items of COLLECT_LIST.',
  ),
  'ksql.functions.collect_set.limit': int(undefined, { min: 1 }, 'The most items of COLLECT_SET.'),
  'ksql.output.topic.name.prefix': matching(/^[\w.-]*$/, "letters, digits, '.', '_' and '-'")(
    '',
    'Stands before the name of a stream or table in the default name of its topic.',
  ),
  'ksql.persistence.default.format.key': oneOf('KAFKA', FORMAT_NAMES, 'The default of KEY_FORMAT.'),
  'ksql.persistence.default.format.value': oneOf(
    undefined,
    FORMAT_NAMES,
    'The default of VALUE_FORMAT.',
  ),
  'ksql.persistence.wrap.single.values': boolean(true, 'The default of WRAP_SINGLE_VALUE.'),
  'ksql.sink.partitions': int(undefined, { min: 1 }, 'The default of PARTITIONS for a query.'),
  'ksql.sink.replicas': int(undefined, { min: 1 }, 'The default of REPLICAS for a query.'),
  'ksql.create.or.replace.enabled': boolean(true, 'Whether CREATE OR REPLACE may replace.'),
  'ksql.variable.substitution.enable': boolean(true, 'Whether variables are replaced.'),
  'ksql.assert.topic.default.timeout.ms': int(
    1000,
    { min: 0 },
    'How long ASSERT TOPIC waits without TIMEOUT.',
  ),
  'ksql.assert.schema.default.timeout.ms': int(
    1000,
    { min: 0 },
    'How long ASSERT SCHEMA waits without TIMEOUT.',
  ),
  'samsa.replace': oneOf(
    'auto',
    ['auto', 'keep-state', 'rebuild', 'rebuild-from-remaining'],
    'Whether CREATE OR REPLACE keeps the state of a query, as ksqlDB does, or rebuilds it. ' +
      'The last value accepts that some of the input is gone.',
  ),
  'samsa.hints': boolean(false, 'Whether a query says why its result is empty.'),
  'samsa.tombstones': boolean(false, 'Whether /query-stream reports deleted rows.'),
  'ksql.query.pull.table.scan.enabled': boolean(
    true,
    'Whether a pull query may read a whole table. Otherwise its WHERE must name or bound the key.',
  ),
  'ksql.query.pull.range.scan.enabled': boolean(
    true,
    'Whether a bound of the key is enough if tables may not be scanned. The table is still read as a whole.',
  ),
  'ksql.query.pull.stream.enabled': fixed('true', 'A pull query can always read a stream.'),
  'ksql.query.pull.limit.clause.enabled': fixed('true', 'A pull query can always have a LIMIT.'),
  'ksql.suppress.enabled': fixed('true', 'EMIT FINAL is always available.'),
} satisfies Record<string, Setting>

export type SettingName = keyof typeof TABLE

/** All settings by their names. */
export const SETTINGS: ReadonlyMap<string, Setting> = new Map(Object.entries(TABLE))

const STREAMS_PREFIX = 'ksql.streams.'
const OTHER_NAMES = new Map([
  ['cache.max.bytes.buffering', 'statestore.cache.max.bytes'],
  ['consumer.auto.offset.reset', 'auto.offset.reset'],
  ['compression.type', 'producer.compression.type'],
])

/** Returns the name under which a setting is kept. Throws a SqlError for an unknown one. */
export function settingName(written: string, at?: Position): string {
  const hasPrefix = written.startsWith(STREAMS_PREFIX)
  const short = hasPrefix ? written.slice(STREAMS_PREFIX.length) : written
  const name = OTHER_NAMES.get(short) ?? short
  if (SETTINGS.has(name)) return name
  const nearest = nearestName(name, SETTINGS.keys())
  throw new SqlError(`There is no setting '${written}'.`, {
    at,
    suggestion: nearest ? `Did you mean '${nearest}'?` : 'SHOW PROPERTIES lists the settings.',
  })
}

/** Returns the name and the value as they are kept. Throws a SqlError if either is not allowed. */
export function checkSetting(written: string, value: string, at?: Position): [string, string] {
  const name = settingName(written, at)
  const key = SETTINGS.get(name) as Setting
  const usual = key.read(value)
  if (usual !== undefined) return [name, String(usual)]
  throw new SqlError(`The setting '${written}' cannot be '${value}'.`, {
    at,
    suggestion: `Allowed: ${key.allowed}.`,
  })
}

/** Returns a setting's value among properties that `checkSetting` has passed, or its default. */
export function readSetting(
  properties: Readonly<Record<string, string>>,
  name: SettingName,
): string | undefined {
  return properties[name] ?? TABLE[name].initial?.toString()
}
