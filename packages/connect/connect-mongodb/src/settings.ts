import { parseSettings, setting, valid, withPrefix } from '@samsa/connect'
import type { ConfigOf, Properties } from '@samsa/connect'
import { parseNamespaceMap } from './topics.ts'

/** A class without its Java package. */
export const simpleName = (className: string): string =>
  className.slice(className.lastIndexOf('.') + 1)

function classSetting(doc: string, ...names: [string, ...string[]]) {
  const allowed = names.filter(Boolean).join(', ')
  return setting.string({
    default: names[0],
    doc,
    valid: valid.that(allowed, (given) =>
      names.includes(simpleName(given)) ? undefined : `Expected one of: ${allowed}`,
    ),
  })
}

const jsonArray = valid.that('a JSON array', (text) => {
  try {
    return Array.isArray(JSON.parse(text)) ? undefined : 'Expected a JSON array'
  } catch (error) {
    return String(error)
  }
})

const uri = setting.password({
  doc: 'The connection string, with credentials and TLS options.',
  importance: 'HIGH',
})

export const sourceSettings = {
  'connection.uri': uri,
  database: setting.string({
    default: '',
    doc: 'The database to watch; all by default.',
    importance: 'HIGH',
  }),
  collection: setting.string({
    default: '',
    doc: 'The collection to watch; all by default.',
    importance: 'HIGH',
  }),
  'topic.prefix': setting.string({
    default: '',
    doc: 'A topic is named by this prefix, the database, the collection and the suffix.',
  }),
  'topic.suffix': setting.string({ default: '', doc: 'The end of the names of topics.' }),
  'topic.separator': setting.string({
    default: '.',
    doc: 'The separator in the name of a topic.',
  }),
  'topic.namespace.map': setting.string({
    default: '',
    doc: 'A JSON object with other names for `database.collection`, for `database`, or for `*`, the rest.',
    valid: valid.that('a JSON object', (text) => {
      try {
        return void parseNamespaceMap(text)
      } catch (error) {
        return String(error)
      }
    }),
  }),
  'startup.mode': setting.choice(['latest', 'copy_existing'], {
    aliases: ['copy.existing'],
    synonyms: { true: 'copy_existing', false: 'latest' },
    default: 'latest',
    doc: 'Whether a connector without an offset first publishes all documents.',
  }),
  pipeline: setting.string({
    default: '[]',
    doc: 'Aggregation stages for the events, such as `$match`.',
    valid: jsonArray,
  }),
  'change.stream.full.document': setting.choice(
    ['', 'default', 'updateLookup', 'whenAvailable', 'required'],
    {
      default: '',
      doc: 'Adds the document to update events.',
    },
  ),
  'change.stream.full.document.before.change': setting.choice(
    ['', 'off', 'whenAvailable', 'required'],
    {
      default: '',
      doc: 'Adds the previous document.',
    },
  ),
  'publish.full.document.only': setting.boolean({
    default: false,
    doc: 'Publishes documents instead of events.',
  }),
  'publish.full.document.only.tombstone.on.delete': setting.boolean({
    default: false,
    doc: 'Then publishes a tombstone for a deletion.',
  }),
  'output.format.key': setting.choice(['json', 'bson'], {
    default: 'json',
    doc: 'Whether keys are text or bytes.',
  }),
  'output.format.value': setting.choice(['json', 'bson'], {
    default: 'json',
    doc: 'Whether values are text or bytes.',
  }),
  'output.json.formatter': classSetting(
    '`ExtendedJson` also marks the types of 32-bit integers and doubles. `SimplifiedJson` has strings and numbers for ids, dates, decimals and bytes.',
    'DefaultJson',
    'ExtendedJson',
    'SimplifiedJson',
  ),
  'poll.max.batch.size': setting.int({
    default: 1000,
    doc: 'The most events in a poll.',
    valid: valid.atLeast(1),
  }),
  'offset.partition.name': setting.string({
    default: '',
    doc: 'The name of the offset; by default database and collection.',
  }),
}

export const sinkSettings = {
  'connection.uri': uri,
  database: setting.string({
    doc: 'The database.',
    importance: 'HIGH',
    valid: valid.that('a name without dots', (name) =>
      /^[^.]+$/.test(name) ? undefined : 'Expected a name without dots',
    ),
  }),
  collection: setting.string({
    default: '',
    doc: 'The collection; by default the name of the topic.',
    importance: 'HIGH',
  }),
  'document.id.strategy': classSetting(
    'Where `_id` comes from.',
    'BsonOidStrategy',
    'KafkaMetaDataStrategy',
    'ProvidedInValueStrategy',
    'ProvidedInKeyStrategy',
    'FullKeyStrategy',
    'UuidStrategy',
  ),
  'document.id.strategy.uuid.format': setting.choice(['string', 'binary'], {
    default: 'string',
    doc: 'The form of the ids of `UuidStrategy`.',
  }),
  'document.id.strategy.overwrite.existing': setting.boolean({
    default: false,
    doc: 'Also applies the strategy to a value that has `_id`.',
  }),
  'writemodel.strategy': classSetting(
    '`UpdateOneDefaultStrategy` sets fields instead of replacing the document.',
    'DefaultWriteModelStrategy',
    'ReplaceOneDefaultStrategy',
    'UpdateOneDefaultStrategy',
  ),
  'delete.on.null.values': setting.boolean({
    default: false,
    doc: 'A tombstone deletes its document. Otherwise it is ignored.',
  }),
  'change.data.capture.handler': classSetting(
    '`ChangeStreamHandler` applies the events of the MongoDB source.',
    '',
    'ChangeStreamHandler',
  ),
  'post.processor.chain': classSetting(
    'Other processors are not supported: use transforms.',
    'DocumentIdAdder',
  ),
}

export type SourceConfig = ConfigOf<typeof sourceSettings>
export type SinkConfig = ConfigOf<typeof sinkSettings>

const uriProblems = (config: SourceConfig | SinkConfig): Record<string, string> =>
  /^mongodb(\+srv)?:\/\/./.test(config['connection.uri'])
    ? {}
    : { 'connection.uri': 'Expected a URI that starts with mongodb:// or mongodb+srv://' }

export function sourceProblems(config: SourceConfig): Record<string, string> {
  return {
    ...uriProblems(config),
    ...(config.collection !== '' &&
      config.database === '' && { database: 'A collection needs its database' }),
  }
}

/** All but the connection can differ by topic. */
export const overridableKeys = Object.keys(sinkSettings).filter((key) => key !== 'connection.uri')

/** The configuration with the keys below `topic.override.TOPIC.`. Throws a ConfigException. */
export function parseTopicConfig(properties: Properties, topic: string): SinkConfig {
  return parseSettings(sinkSettings, {
    ...properties,
    ...withPrefix(properties, `topic.override.${topic}.`),
  })
}

export function overrideProblems(properties: Properties): Record<string, string> {
  const problems = Object.keys(withPrefix(properties, 'topic.override.')).flatMap((rest) => {
    const name = overridableKeys.find((candidate) => rest.endsWith(`.${candidate}`))
    if (name === undefined) return []
    const key = `topic.override.${rest}`
    try {
      const config = parseTopicConfig(properties, rest.slice(0, -name.length - 1))
      return Object.values(sinkProblems(config)).map((message) => [key, `${key}: ${message}`])
    } catch (error) {
      return [[key, `${key}: ${String(error)}`]]
    }
  })
  return Object.fromEntries(problems)
}

export function sinkProblems(config: SinkConfig): Record<string, string> {
  const lacksId =
    config['delete.on.null.values'] && !config['document.id.strategy'].endsWith('KeyStrategy')
  return {
    ...uriProblems(config),
    ...(lacksId && {
      'document.id.strategy': 'Deletions need ProvidedInKeyStrategy or FullKeyStrategy',
    }),
  }
}
