// Follows a table and its columns through the transforms of both connectors.
import { ConnectError, firstReplacer, parseSettings, wholeMatch, withPrefix } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import type { TableName } from '../databases/database.ts'
import { parseSinkOptions, sinkSettings } from '../sink/settings.ts'
import type { SinkOptions } from '../sink/settings.ts'
import type { ListedTable } from './catalog.ts'
import type { CopyPipeline } from './request.ts'

/** These change neither the topic, nor the names and values of the fields that a row has. */
const HARMLESS =
  /^(ValueToKey|InsertField|SetSchemaMetadata|InsertHeader|DropHeaders|PartitionRouting)\b|\$Key$/

interface Step {
  readonly topic?: (topic: string) => string
  /** Returns undefined for a field that is dropped or masked. */
  readonly field?: (field: string) => string | undefined
}

const listOf = (text = ''): string[] =>
  text
    .trim()
    .split(/\s*,\s*/)
    .filter(Boolean)

function router(regex = '', replacement = ''): Step {
  const [whole, rename] = [wholeMatch(regex), firstReplacer(regex, replacement)]
  return { topic: (topic) => (whole.test(topic) ? rename(topic) : topic) }
}

function replacer(keys: Properties): Step {
  const excluded = listOf(keys['exclude'] ?? keys['blacklist'])
  const included = listOf(keys['include'] ?? keys['whitelist'])
  const renames = listOf(keys['renames']).map((pair) => pair.split(':'))
  const isKept = (field: string): boolean =>
    !excluded.includes(field) && (included.length === 0 || included.includes(field))
  return {
    field: (field) =>
      isKept(field) ? (renames.find(([from]) => from === field)?.[1] ?? field) : undefined,
  }
}

/** Returns undefined for a transform whose effect is unknown. */
function parseStep(type: string, keys: Properties, isRow: boolean): Step | undefined {
  if (type === 'ExtractNewRecordState') return keys['route.by.field'] ? undefined : {}
  if (HARMLESS.test(type)) return {}
  if (keys['predicate']) return undefined
  if (type === 'RegexRouter') return router(keys['regex'], keys['replacement'])
  if (/^(ByLogicalTable|ToLogicalTopic)Router$/.test(type))
    return router(keys['topic.regex'], keys['topic.replacement'])
  if (type === 'ReplaceField$Value') return isRow ? replacer(keys) : {}
  return type === 'MaskField$Value' && isRow
    ? replacer({ exclude: keys['fields'] ?? '' })
    : undefined
}

/** Where the connectors put a table of the source. */
export class Routes {
  /** The transforms whose effect is unknown. They are taken to have none. */
  readonly unknown: string[] = []
  readonly sink: SinkOptions
  readonly #pipeline: CopyPipeline
  readonly #sourceSteps: readonly Step[]
  readonly #sinkSteps: readonly Step[]
  #isRow: boolean

  /** `url` is that of the copy, which the sink's properties may hide. */
  constructor(pipeline: CopyPipeline, url: string) {
    const properties = { ...pipeline.sinkProperties, 'connection.url': url }
    this.sink = parseSinkOptions(parseSettings(sinkSettings, properties), properties)
    this.#pipeline = pipeline
    this.#isRow = !pipeline.tables.hasChangeEvents
    this.#sourceSteps = this.#parseSteps(pipeline.sourceProperties)
    this.#sinkSteps = this.#parseSteps(properties)
  }

  /** The topic after the source's transforms. Undefined if the source does not read the table. */
  topicOf({ name, isView }: ListedTable): string | undefined {
    const topic = this.#pipeline.tables.topicOf(name, isView)
    return topic === undefined ? undefined : route(this.#sourceSteps, topic)
  }

  isRead(topic: string): boolean {
    const { topics, 'topics.regex': regex } = this.#pipeline.sinkProperties
    return regex?.trim() ? wholeMatch(regex.trim()).test(topic) : listOf(topics).includes(topic)
  }

  /** The name that the sink writes to, before the database folds its case. */
  copyOf(table: TableName, topic: string, database: string): string {
    const variables: Properties = {
      schema: table.at(-2) ?? '',
      table: table.at(-1) ?? '',
      db: database,
    }
    return this.sink
      .tableOf(route(this.#sinkSteps, topic))
      .replace(/\$\{source\.(\w+)\}/g, (variable, part: string) => {
        if (Object.hasOwn(variables, part)) return variables[part]!.replaceAll('.', '_')
        throw new ConnectError(
          `Cannot resolve ${variable}: name the tables with --table TABLE=COPY`,
        )
      })
  }

  /** Returns undefined for a column that the connectors leave out, or mask. */
  columnOf(table: TableName, topic: string, column: string, isKey: boolean): string | undefined {
    let name = this.#pipeline.tables.fieldOf(table, column)
    for (const { field } of [...this.#sourceSteps, ...this.#sinkSteps])
      if (field && name !== undefined) name = field(name)
    // Keys are never left out.
    if (isKey || name === undefined) return isKey ? (name ?? column) : undefined
    const prefix = `${route(this.#sinkSteps, topic)}:`
    const [included, excluded] = [this.sink.included, this.sink.excluded].map((entries) =>
      entries
        .map((entry) => (entry.startsWith(prefix) ? entry.slice(prefix.length) : entry))
        .filter((entry) => !entry.includes(':')),
    )
    const isIncluded = included!.length === 0 || included!.includes(name)
    return isIncluded && !excluded!.includes(name) ? name : undefined
  }

  #parseSteps(properties: Properties): Step[] {
    return listOf(properties['transforms']).flatMap((alias) => {
      const keys = withPrefix(properties, `transforms.${alias}.`)
      const type = keys['type']?.trim().split('.').at(-1) ?? ''
      const step = parseStep(type, keys, this.#isRow)
      if (type === 'ExtractNewRecordState') this.#isRow = true
      if (step === undefined) this.unknown.push(`${alias} (${type})`)
      return step ?? []
    })
  }
}

function route(steps: readonly Step[], topic: string): string {
  return steps.reduce((name, step) => step.topic?.(name) ?? name, topic)
}
