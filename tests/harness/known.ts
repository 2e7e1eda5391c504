// Differences that are intended or not yet fixed. They are reported, but the run does not fail.
// An entry accepts only the values that it names. The list should get shorter.
import { kafkaVersion } from './release.ts'

/**
 * What Apache Kafka prints, and what Samsa prints in its place. A string stands for all its
 * occurrences. The replacement of a pattern may use its groups.
 */
type Replacement = readonly [kafka: string | RegExp, samsa: string]

export interface KnownDifference {
  readonly suites: readonly string[]
  readonly step: RegExp
  readonly why: string
  /** They turn Apache Kafka's output into exactly that of Samsa. */
  readonly replacements: readonly Replacement[]
  /** The only release of Apache Kafka from which Samsa differs. */
  readonly release?: string
}

const NO_WARNINGS = "Apache's worker does not warn of a key that its connector lacks"
const keyWarning = (place: string): string =>
  `! warning connector bills (${place})\n    The key db.password has no effect: the connector has no such key.\n`

const decimalScales: readonly Replacement[] = [
  ['{"scale":0,"value":"BLA="}', '{"scale":2,"value":"AdTA"}'],
  ['"e":{"scale":0,"value":"AA=="}', '"e":{"scale":3,"value":"AA=="}'],
]

/** The stream has the same schema as the snapshot, whose rows have these fields. */
const generatedFields = (fields: string): Replacement[] => [
  [/^\{"schema":2,.*\n/m, ''],
  ['[2,{"before":null,"after":{"id":2}', `[1,{"before":null,"after":{"id":2,${fields}}`],
]

/** Where change events differ from those of Debezium 3.7.1. */
const debezium: readonly KnownDifference[] = [
  {
    suites: ['cdc-mongodb-events'],
    step: /^rewritten.shop.people$/,
    why: "Debezium's tombstone also has the headers that were added to the delete before it",
    replacements: [['["__op","d"],["__db","shop"],["__op","d"]', '["__op","d"]']],
  },
  {
    suites: ['cdc-postgresql-types'],
    step: /^(plain|doubles).public.names$/,
    why: 'Debezium streams null for a column of type name',
    replacements: [['"after":{"id":1,"a":null}', '"after":{"id":1,"a":"name"}']],
  },
  {
    suites: ['cdc-postgresql-types'],
    step: /^micros.public.numbers$/,
    why: 'Debezium has the lengths 0 and 131089 for a numeric without a precision, and drops zeros',
    replacements: [
      ...decimalScales,
      [/^\{"schema":2,.*column.length":"131089".*\n/m, ''],
      ['"value":[2,', '"value":[1,'],
    ],
  },
  {
    suites: ['cdc-postgresql-types'],
    step: /public.shapes$/,
    why: "Debezium's schemas do not tell PostgreSQL's own shapes from those of PostGIS",
    replacements: Object.entries({ b: 'BOX', c: 'LSEG', d: 'PATH', e: 'POLYGON' }).map(
      ([field, type]) => [
        `"doc":"Geometry","field":"${field}"`,
        `"doc":"Geometry","parameters":{"__debezium.source.column.type":"${type}"},"field":"${field}"`,
      ],
    ),
  },
  {
    suites: ['cdc-postgresql-types'],
    step: /public.defaults$/,
    why: "Apache Connect's JsonConverter replaces a NULL with the default of its column",
    replacements: [
      ['"j":"00000000-0000-0000-0000-000000000000"', '"j":null'],
      [/"(l|o|aa|ab)":(0|"1970-01-01(T00:00:00(\.000)?)?Z"),/g, '"$1":null,'],
    ],
  },
  {
    suites: ['cdc-postgresql-types'],
    step: /^plain.public.numbers$/,
    why: 'Debezium drops the zeros at the end of a numeric',
    replacements: decimalScales,
  },
  {
    suites: ['cdc-postgresql-types'],
    step: /public.(times|arrays)$/,
    why: 'Debezium drops the offset of a timetz, and the zeros at the end of a numeric',
    replacements: [
      [/"(z2?)":"19:32:([\d.]+)Z"/g, '"$1":"01:02:$2+05:30"'],
      [/"(z2?)":"11:59:([\d.]+)Z"/g, '"$1":"23:59:$2-12:00"'],
      ['"t":["00:00:00Z"]', '"t":["01:00:00+01:00"]'],
      ['{"scale":1,"value":"Dw=="}', '{"scale":2,"value":"AJY="}'],
    ],
  },
  {
    suites: ['cdc-postgresql-types'],
    step: /^plain.public.toasted$/,
    why: "Debezium's placeholders for hstore and uuid[] look like data",
    replacements: [
      [/"g":"\{\\"__debezium[^}]*/g, `"g":"{\\"k\\":\\"${'x'.repeat(2400)}\\"`],
      [
        'b68a35a7-17ad-35b3-af2a-ae46edb4545a',
        Array.from({ length: 150 }, () => '00000000-0000-0000-0000-000000000001').join('","'),
      ],
    ],
  },
  {
    suites: ['cdc-postgresql-types'],
    step: /^strings.public.unknown$/,
    why: 'Debezium omits some arrays even with include.unknown.datatypes',
    replacements: [
      [/(\{[^{]*"field":)"d"\}/g, '$1"d"},$1"e"},$1"f"},$1"g"}'],
      [
        '"d":"276127202620276227"',
        '"d":"276127202620276227","e":"7b223120646179227d","f":"7b24312e30307d",' +
          '"g":"7b2228312c3229227d"',
      ],
    ],
  },
  {
    suites: ['cdc-postgresql-features'],
    step: /^plain.public.computed$/,
    why: 'Debezium has generated columns only in snapshots',
    replacements: generatedFields('"twice":4'),
  },
  {
    suites: ['cdc-postgresql-extensions'],
    step: /^plain.public.computed$/,
    why: 'Debezium has generated columns only in snapshots',
    replacements: generatedFields('"a":4,"b":6'),
  },
  {
    suites: ['cdc-postgresql-extensions'],
    step: /^plain.public.parent$/,
    why: "Debezium's snapshot of a table has the rows of its heirs, and its stream does not",
    replacements: [
      [/^\{"key":\[0,\{"id":2\}\].*"op":"r".*\n/m, ''],
      ['"snapshot":"first_in_data_collection"', '"snapshot":"last_in_data_collection"'],
    ],
  },
  {
    suites: ['cdc-mysql-types'],
    step: /^(plain|strings).test.own$/,
    why: 'Debezium shortens the times in JSON, but only in the stream',
    replacements: [
      [
        String.raw`\"01:02:03\",\"2020-01-02 03:04:05.6\"`,
        String.raw`\"01:02:03.000000\",\"2020-01-02 03:04:05.600000\"`,
      ],
    ],
  },
  {
    suites: ['cdc-postgresql-features'],
    step: /^columns.public.pairs$/,
    why: 'Debezium has an empty value for an excluded key column in the keys of a snapshot',
    replacements: [
      [/\{"b":1,"a":""\}/, '{"b":1,"a":"x"}'],
      [/\{"b":1,"a":""\}/, '{"b":1,"a":"y"}'],
      ['{"b":2,"a":""}', '{"b":2,"a":"a"}'],
      [/^\{"schema":2,.*pairs.Key"\}\}\n/m, ''],
      ['{"key":[2,', '{"key":[0,'],
    ],
  },
  {
    suites: ['cdc-postgresql-features'],
    step: /^expanded.user$/,
    why: 'Debezium names the schema after the route of an earlier record',
    replacements: [['outbox.order.Value', 'outbox.user.Value']],
  },
  {
    suites: ['cdc-postgresql-features'],
    step: /^rewritten.public/,
    why: 'Debezium has no source.snapshot in the stream, and gives a tombstone the headers of its delete',
    replacements: [
      [/"__snapshot":null/g, '"__snapshot":"false"'],
      [/\["__op","d"\],\["__schema","public"\],\["__op","d"\]/g, '["__op","d"]'],
    ],
  },
  {
    suites: ['cdc-postgresql-features'],
    step: /^plain.public.brief$/,
    why: 'Debezium has no key for a table that was dropped after the change',
    replacements: [
      [
        '{"schema":0,',
        '{"schema":0,"is":{"type":"struct","fields":[{"type":"int32","optional":true,' +
          '"field":"id"}],"optional":false,"name":"plain.public.brief.Key"}}\n{"schema":1,',
      ],
      ['{"key":null,"value":[0,', '{"key":[0,{"id":1}],"value":[1,'],
    ],
  },
  {
    suites: ['cdc-postgresql-features'],
    step: /^plain.public.indexed$/,
    why: 'Debezium deletes the key 0 when the columns of another replica identity change',
    replacements: [
      [/^\{"key":\[0,\{"id":0\}\].*__debezium.newkey.*\n/gm, ''],
      ['null,"after":{"id":1,"u":11,', '{"id":0,"u":10,"v":null},"after":{"id":1,"u":11,'],
      [/"op":"c"(.*)\["__debezium.oldkey","\{\\"id\\":0\}"\],/, '"op":"u"$1'],
    ],
  },
  {
    suites: ['cdc-postgresql-features'],
    step: /^rewritten.public.people$/,
    why: 'Debezium repeats the added headers on the tombstone of a delete',
    replacements: [['["__op","d"],["__schema","public"],["__op","d"]', '["__op","d"]']],
  },
  {
    suites: ['cdc-postgresql-extensions'],
    step: /^plain.public.grids$/,
    why: 'Debezium writes nulls or the addresses of Java arrays for an array with two dimensions',
    replacements: [
      ['"a":[null,null]', '"a":[1,2,3,4]'],
      [/"b":\[(,?"\[Ljava.lang.String;@\w+"){2}\]/g, '"b":["a","b"]'],
    ],
  },
  {
    suites: ['cdc-postgresql-transforms'],
    step: /^zoned.public.switches$/,
    why: 'Debezium has the wrong offset in the hours around a change of the clocks',
    replacements: [['2024-03-10T01:00:00-04:00', '2024-03-10T00:00:00-05:00']],
  },
  {
    suites: ['cdc-mariadb-types'],
    step: /^(plain|strings).test.own$/,
    why: 'Debezium shifts the bytes of a UUID that ends with a zero byte',
    replacements: [
      ['00123e45-67e8-9b12-d3a4-564266141740', '123e4567-e89b-12d3-a456-426614174000'],
    ],
  },
  {
    suites: ['cdc-mariadb-types', 'cdc-mysql-types'],
    step: /forms`?$/,
    why: 'Debezium keeps a doubled quote in a default, and shortens a TIMESTAMP in snapshots',
    replacements: [
      [`"it''s"`, `"it's"`],
      [`"it's","b":"2020-01-01T00:00:00Z"`, `"it's","b":"2020-01-01T00:00:00.000Z"`],
    ],
  },
  {
    suites: ['cdc-mariadb-features', 'cdc-mysql-features'],
    step: /: CREATE INDEX/,
    why: 'Debezium has an empty source.table',
    replacements: [['"table":""', '"table":"later"']],
  },
  {
    suites: ['cdc-mariadb-features', 'cdc-mysql-features'],
    step: /: RENAME TABLE/,
    why: 'Debezium has the tables of all renames in source.table, and no database in ddl',
    replacements: [
      [
        /"table":"retired,later"(.*"ddl":"RENAME TABLE) (\w+) TO (\w+)"/,
        '"table":"$3"$1 `test`.`$2` TO `test`.`$3`"',
      ],
    ],
  },
]

/** A response to Produce with INVALID_RECORD, as the suite prints it. */
const invalidRecord = (name: string, topicId: string): string => ` "responses": [
   "name": "${name}",
   "topicId": "${topicId}",
   "partitionResponses": [
     "index": 0,
     "errorCode": 87,
     "baseOffset": -1,
     "logAppendTimeMs": -1,
     "logStartOffset": -1,
     "errorMessage": null,
     "currentLeader": {
      "leaderId": -1,
      "leaderEpoch": -1
 "throttleTimeMs": 0
}`

const NULL_RECORDS =
  'Apache Kafka throws again while it builds its error response, and never responds; ' +
  'Samsa responds with INVALID_RECORD'

/** A boolean at the end of the keys of a Connect plugin. */
const addedKey = (name: string, initial: boolean, importance = 'MEDIUM'): Replacement => {
  const key = {
    default_value: String(initial),
    dependents: [],
    display_name: name,
    documentation: '…',
    group: null,
    importance,
    name,
    order_in_group: -1,
    required: false,
    type: 'BOOLEAN',
    width: 'NONE',
  }
  return [/\n\]$/, `,${JSON.stringify([key], null, 1).slice(1)}`]
}

const keepsNull: Replacement = [/"true"(?=,[^}]*"name": "replace.null.with.default")/, '"false"']

const pluginKeys = (plugins: string, ...replacements: Replacement[]): KnownDifference => ({
  suites: ['connect-rest'],
  step: new RegExp(`^GET /connector-plugins/([\\w.]+\\.)?(${plugins})(\\$Value)?/config`),
  why: 'our plugins change no value unless a key allows it (docs/develop/connect-data.md)',
  replacements,
})

const known: readonly KnownDifference[] = [
  ...debezium,
  {
    suites: ['files'],
    step: /files of the directory$/,
    why: 'Samsa keeps the journal of its timeline there, which Apache Kafka ignores',
    replacements: [
      ['cleaner-offset-checkpoint\n', 'cleaner-offset-checkpoint\ncluster-events.jsonl\n'],
    ],
  },
  pluginKeys(
    '(Extract|Insert|Mask|Replace)Field|HeaderFrom|SetSchemaMetadata|ValueToKey',
    keepsNull,
  ),
  pluginKeys('Flatten', addedKey('replace.null.with.default', false)),
  pluginKeys('Cast|TimestampConverter', keepsNull, addedKey('rounding.enabled', false)),
  pluginKeys(
    'Json|JsonConverter',
    keepsNull,
    addedKey('json.fail.unknown.properties', true, 'LOW'),
    addedKey('rounding.enabled', false, 'LOW'),
  ),
  {
    suites: ['connect-rest'],
    step: /^validate .*"producer.override.unknown"/,
    why: 'an unknown key gets a warning',
    replacements: [['"offsets.topic"', '"offsets.topic",\n  "Warnings"']],
  },
  {
    suites: ['connect-rest'],
    step: /^until folder RUNNING,RUNNING$/,
    why: "a file source that cannot read fails; Apache's ignores the error and stays RUNNING",
    replacements: [
      [
        /^200\n.*"id": 0,\s+"state": "RUNNING".*/s,
        'threw Error: waited 10 s until until folder RUNNING,RUNNING: RUNNING,FAILED',
      ],
    ],
  },
  {
    suites: ['frames'],
    step: /^ApiVersions v(-1|99|32767)$/,
    release: '4.3.1',
    why: 'ApiVersions 5 is new in Apache Kafka 4.4',
    replacements: [['"maxVersion": 4', '"maxVersion": 5']],
  },
  {
    suites: ['frames'],
    step: /^ApiVersions v5$/,
    release: '4.3.1',
    why: 'ApiVersions 5 is new in Apache Kafka 4.4, and this request lacks its body',
    replacements: [[/^ "errorCode": 35,.*/s, 'closed']],
  },
  {
    suites: ['as-code'],
    step: /apply bills.yaml --max-wait/,
    why: NO_WARNINGS,
    replacements: [[/\n(bills: \d+ to \w+)\./, `${keyWarning('bills.yaml:10')}\n$1, 1 warning.`]],
  },
  ...Object.entries({ 'bills.yaml': 10, 'copy/all.yaml': 47 }).map(
    ([file, line]): KnownDifference => ({
      suites: ['as-code'],
      step: new RegExp(`diff ${file}$`),
      why: NO_WARNINGS,
      replacements: [
        [`The cluster matches ${file}.`, `${keyWarning(`${file}:${line}`)}\nbills: 1 warning.`],
      ],
    }),
  ),
  {
    suites: ['jdbc-debezium'],
    step: /^defaults$/,
    why: "Apache Kafka's JsonConverter replaces null with the default of its field",
    replacements: [['"b":"x"', '"b":null']],
  },
  {
    suites: ['jdbc-debezium'],
    step: /^whole_decimal$/,
    why: 'Debezium rounds it to tens: findings/debezium-whole-decimals.sh',
    replacements: [
      ['a,numeric,NO,,38,2047,', 'a,numeric,NO,,38,0,'],
      ['{"id":1,"a":0}', '{"id":1,"a":1}'],
    ],
  },
  {
    suites: ['protocol-records'],
    step: /^Produce v[39]: null records/,
    why: NULL_RECORDS,
    replacements: [['no response', invalidRecord('produced', 'A'.repeat(22))]],
  },
  {
    suites: ['protocol-records'],
    step: /^Produce v13: null records/,
    why: NULL_RECORDS,
    replacements: [['no response', invalidRecord('', '<uuid>')]],
  },
]

/** The entries of a suite for the release of Apache Kafka that is in use. */
export function knownIn(suite: string): KnownDifference[] {
  return known.filter(
    ({ suites, release = kafkaVersion() }) => suites.includes(suite) && release === kafkaVersion(),
  )
}
