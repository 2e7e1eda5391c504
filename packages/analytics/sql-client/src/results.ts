// The results of statements as tables and texts, for `samsa sql` and the console. It also runs in a
// browser. Samsa's own fields are optional, so a result of ksqlDB is shown too.

type Cell = string | number

export type Section = { readonly title?: string } & (
  | { readonly headings: readonly string[]; readonly rows: readonly (readonly Cell[])[] }
  | { readonly text: string }
)

/** A part of a response. Nothing in it is checked, so every field may be missing. */
type Json = Readonly<Record<string, unknown>>
/** By heading: the name of a field, or a function of the item. */
type Columns = Readonly<Record<string, string | ((item: Json) => unknown)>>

const SOURCES: Columns = {
  NAME: 'name',
  TOPIC: 'topic',
  'KEY FORMAT': 'keyFormat',
  'VALUE FORMAT': 'valueFormat',
  WINDOWED: 'isWindowed',
}
const TOPICS: Columns = {
  TOPIC: 'name',
  PARTITIONS: (topic) => list(topic['replicaInfo']).length,
  REPLICAS: (topic) => [...new Set(list(topic['replicaInfo']))],
}
const QUERIES: Columns = {
  ID: 'id',
  TYPE: 'queryType',
  STATE: queryState,
  LAG: 'lag',
  SINK: 'sinks',
  QUERY: (query) => cell(query['queryString']).toString().replaceAll(/\s+/g, ' '),
}
const OFFSETS: Columns = {
  TOPIC: 'topic',
  PARTITION: 'partition',
  OFFSET: 'offset',
  END: 'endOffset',
  LAG: 'lag',
}
const COUNTS = {
  'Records read': 'processed',
  'Rows written': 'produced',
  Unreadable: 'unreadable',
  'Without a key': 'nullKeys',
  Late: 'late',
  'Filtered out': 'filtered',
  Unmatched: 'unmatched',
  'Failed expressions': 'expressionErrors',
  'Last error': 'lastError',
  'Dead letters': 'deadLetterTopic',
}

const BY_TYPE: Readonly<Record<string, (result: Json) => Section[]>> = {
  currentStatus: (result) => text(object(result['commandStatus'])['message']),
  streams: (result) => [table(result['streams'], SOURCES)],
  tables: (result) => [table(result['tables'], SOURCES)],
  kafka_topics: (result) => [table(result['topics'], TOPICS)],
  kafka_topics_extended: (result) => [
    table(result['topics'], {
      ...TOPICS,
      CONSUMERS: 'consumerCount',
      GROUPS: 'consumerGroupCount',
    }),
  ],
  queries: (result) => [table(result['queries'], QUERIES)],
  queryDescription: (result) => describeQuery(object(result['queryDescription'])),
  query_descriptions: (result) => objects(result['queryDescriptions']).flatMap(describeQuery),
  sourceDescription: (result) => describeSource(object(result['sourceDescription'])),
  source_descriptions: (result) => objects(result['sourceDescriptions']).flatMap(describeSource),
  type_list: (result) => [
    table(
      Object.entries(object(result['types'])).map(([name, schema]) => ({ name, schema })),
      { NAME: 'name', TYPE: ({ schema }) => typeText(object(schema)) },
    ),
  ],
  function_names: (result) => [table(result['functions'], { NAME: 'name', TYPE: 'type' })],
  describe_function: (result) => [
    { title: String(result['name']), text: String(cell(result['description'])) },
    table(result['functions'], { ARGUMENTS: parameters, RESULT: 'returnType' }),
  ],
  properties: (result) => [table(result['properties'], { NAME: 'name', VALUE: 'value' })],
  variables: (result) => [table(result['variables'], { NAME: 'name', VALUE: 'value' })],
  connector_list: (result) => [
    table(result['connectors'], { NAME: 'name', TYPE: 'type', CLASS: 'className', STATE: 'state' }),
  ],
  connector_plugins_list: (result) => [
    table(result['connectorsPlugins'], { CLASS: 'className', TYPE: 'type', VERSION: 'version' }),
  ],
  connector_description: describeConnector,
  connector_info: (result) => text(`Created the connector ${cell(object(result['info'])['name'])}`),
  drop_connector: (result) => text(`Dropped the connector ${cell(result['connectorName'])}`),
  warning_entity: (result) => text(result['message']),
}

/** Returns what a person wants to see of an item of the response to POST /ksql. */
export function resultSections(result: Json): Section[] {
  const { '@type': type, statementText: _text, warnings: _warnings, ...fields } = result
  const known = Object.hasOwn(BY_TYPE, String(type)) ? BY_TYPE[String(type)] : undefined
  return known?.(result) ?? facts(undefined, fields)
}

function describeSource(source: Json): Section[] {
  const queries = (title: string, field: string): Section[] =>
    unlessEmpty({ title, ...table(source[field], { ID: 'id', STATE: queryState }) })
  return [
    ...facts(`${cell(source['type'])} ${cell(source['name'])}`, {
      Topic: source['topic'],
      Partitions: source['partitions'] || undefined,
      'Key format': source['keyFormat'],
      'Value format': source['valueFormat'],
      Window: source['windowType'],
      Timestamp: source['timestamp'],
    }),
    columns(source),
    ...queries('Written by', 'writeQueries'),
    ...queries('Read by', 'readQueries'),
    ...(source['extended'] === true ? text(source['statement'], 'Statement') : []),
  ]
}

function queryState({ state, restore, rebuild }: Json): unknown {
  if (state === 'REBUILDING') return `REBUILDING ${cell(object(rebuild)['percent'])} %`
  return state === 'RESTORING' ? `RESTORING ${cell(object(restore)['percent'])} %` : state
}

function describeQuery(query: Json): Section[] {
  const diagnostics = object(query['diagnostics'])
  const counts = Object.entries(COUNTS).map(([name, field]) => [name, diagnostics[field]])
  const messages = (items: unknown, field: string): string =>
    objects(items)
      .map((item) => cell(item[field]))
      .join('\n')
  return [
    ...facts(`Query ${cell(query['id'])}`.trim(), {
      State: queryState(query),
      Author: query['author'],
      Reads: query['sources'],
      Writes: query['sinks'],
      Lag: query['lag'],
      ...Object.fromEntries(counts),
    }),
    ...text(messages(query['queryErrors'], 'errorMessage'), 'Errors'),
    ...text(messages(diagnostics['hints'], 'message'), 'Hints'),
    ...text(query['statementText'], 'Statement'),
    columns(query),
    ...unlessEmpty(table(query['offsets'], OFFSETS)),
    ...text(query['executionPlan'], 'Plan'),
    ...text(query['topology'], 'Topology'),
  ]
}

function describeConnector(result: Json): Section[] {
  const status = object(result['status'])
  const { state, trace } = object(status['connector'])
  return [
    ...facts(`Connector ${cell(status['name'])}`, {
      Class: result['connectorClass'],
      State: state,
      Topics: result['topics'],
      Error: trace,
    }),
    table(status['tasks'], { TASK: 'id', STATE: 'state', ERROR: 'trace' }),
  ]
}

function columns({ fields }: Json): Section {
  return table(fields, {
    COLUMN: 'name',
    TYPE: fieldType,
    PART: 'type',
  })
}

/** Returns the types of the columns in a `sourceDescription`, by their names. */
export function columnTypes(description: unknown): Record<string, string> {
  const fields = objects(object(description)['fields'])
  return Object.fromEntries(fields.map((field) => [field['name'], fieldType(field)]))
}

function fieldType({ sqlType, schema }: Json): string {
  return typeof sqlType === 'string' ? sqlType : typeText(object(schema))
}

function typeText({ type, memberSchema, fields, parameters: given }: Json): string {
  const { precision, scale, keyType = 'STRING' } = object(given)
  if (type === 'DECIMAL' && precision !== undefined)
    return `DECIMAL(${cell(precision)}, ${cell(scale)})`
  if (type === 'ARRAY') return `ARRAY<${typeText(object(memberSchema))}>`
  if (type === 'MAP') return `MAP<${cell(keyType)}, ${typeText(object(memberSchema))}>`
  if (type !== 'STRUCT') return String(type)
  const members = objects(fields).map(
    ({ name, schema }) => `\`${String(name).replaceAll('`', '``')}\` ${typeText(object(schema))}`,
  )
  return `STRUCT<${members.join(', ')}>`
}

function parameters(variant: Json): string {
  const printed = objects(variant['arguments']).map(({ name, type, isVariadic }) =>
    `${cell(name)} ${cell(type)}${isVariadic === true ? '…' : ''}`.trim(),
  )
  return `(${printed.join(', ')})`
}

function table(items: unknown, described: Columns): Section {
  const readers = Object.values(described)
  const rows = objects(items).map((item) =>
    readers.map((read) => cell(typeof read === 'string' ? item[read] : read(item))),
  )
  return { headings: Object.keys(described), rows }
}

/** One line for each value that is there. */
function facts(title: string | undefined, values: Json): Section[] {
  const present = Object.entries(values).filter(([, value]) => cell(value) !== '')
  const width = Math.max(...present.map(([name]) => name.length))
  const lines = present.map(([name, value]) => `${name.padEnd(width)}  ${cell(value)}`)
  return text(lines.join('\n'), title)
}

function text(value: unknown, title?: string): Section[] {
  const printed = String(cell(value)).trimEnd()
  return printed === '' ? [] : [{ text: printed, ...(title !== undefined && { title }) }]
}

function unlessEmpty(section: Section): Section[] {
  return 'rows' in section && section.rows.length === 0 ? [] : [section]
}

function cell(value: unknown): Cell {
  if (typeof value === 'number' || typeof value === 'string') return value
  if (Array.isArray(value)) return value.map(cell).join(', ')
  return value === undefined || value === null ? '' : JSON.stringify(value)
}

function object(value: unknown): Json {
  return typeof value === 'object' && value !== null ? { ...value } : {}
}

function list(value: unknown): unknown[] {
  return Array.isArray(value) ? value : []
}

function objects(value: unknown): Json[] {
  return list(value).map(object)
}
