// Follows a table and its columns through the transforms of both connectors.
import { firstReplacer, wholeMatch, withPrefix } from '@samsa/connect'
import type { Properties, QualifiedName, Side, SideTable } from '@samsa/connect'
import type { CopyPipeline } from './request.ts'

/** These change neither the topic, nor the names and values of the fields that a row has. */
const HARMLESS =
  /^(ValueToKey|InsertField|SetSchemaMetadata|InsertHeader|DropHeaders|PartitionRouting|KafkaMetadataTransform|CopyValue)\b|\$Key$/
/** These replace a change event with its row. */
const UNWRAPPING = /^(ExtractNew(Record|Document)State|DebeziumTransform)$/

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
  if (UNWRAPPING.test(type)) return keys['route.by.field'] ? undefined : {}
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
  readonly #pipeline: CopyPipeline
  readonly #sourceSteps: readonly Step[]
  readonly #sinkSteps: readonly Step[]
  #isRow: boolean

  constructor(pipeline: CopyPipeline) {
    this.#pipeline = pipeline
    this.#isRow = !pipeline.source.hasChangeEvents
    this.#sourceSteps = this.#parseSteps(pipeline.sourceProperties)
    this.#sinkSteps = this.#parseSteps(pipeline.sinkProperties)
  }

  /** The topic after the source's transforms. Undefined if the source does not read the table. */
  topicOf({ name, isView }: SideTable): string | undefined {
    const topic = this.#pipeline.source.topicOf(name, isView)
    return topic === undefined ? undefined : route(this.#sourceSteps, topic)
  }

  isRead(topic: string): boolean {
    const { topics, 'topics.regex': regex } = this.#pipeline.sinkProperties
    return regex?.trim() ? wholeMatch(regex.trim()).test(topic) : listOf(topics).includes(topic)
  }

  /** The tables that the sink writes to. */
  copiesOf(table: QualifiedName, topic: string, source: Side, copy: Side): QualifiedName[] {
    const origin = {
      table,
      database: source.database ?? table[0]!,
      topic: route(this.#sinkSteps, topic),
      hasChangeEvents: !this.#isRow,
    }
    return this.#pipeline.sink.tablesOf(origin, copy)
  }

  /** Returns undefined for a column that the connectors leave out, or mask. */
  columnOf(
    table: QualifiedName,
    topic: string,
    column: string,
    isKey: boolean,
  ): string | undefined {
    let name = this.#pipeline.source.fieldOf(table, column)
    for (const { field } of [...this.#sourceSteps, ...this.#sinkSteps])
      if (field && name !== undefined) name = field(name)
    // Keys are never left out.
    if (isKey || name === undefined) return isKey ? (name ?? column) : undefined
    return this.#pipeline.sink.writesField(route(this.#sinkSteps, topic), name) ? name : undefined
  }

  #parseSteps(properties: Properties): Step[] {
    return listOf(properties['transforms']).flatMap((alias) => {
      const keys = withPrefix(properties, `transforms.${alias}.`)
      const type = keys['type']?.trim().split('.').at(-1) ?? ''
      const step = parseStep(type, keys, this.#isRow)
      if (UNWRAPPING.test(type)) this.#isRow = true
      if (step === undefined) this.unknown.push(`${alias} (${type})`)
      return step ?? []
    })
  }
}

function route(steps: readonly Step[], topic: string): string {
  return steps.reduce((name, step) => step.topic?.(name) ?? name, topic)
}
