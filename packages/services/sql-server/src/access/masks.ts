// Masks are applied where a record is read. No part of a query sees a masked value, so no
// expression, condition or copy can reveal it.
import type { RecordHeader } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { actionFor, HIDDEN, maskHeaders, originTopics, substitute } from '@samsa/masks'
import type { MaskRule, TopicMasks } from '@samsa/masks'
import { unlessThrown } from '@samsa/stdx'
import { TRUNCATION } from '@samsa/streaming-sql'
import type { Field, RecordPart, Row, Source, SqlType, Value } from '@samsa/streaming-sql'
import type { Serde } from '@samsa/streams'
import { isConnectEnvelope } from '@samsa/values/types'

type Rules = readonly MaskRule[]

/** In other formats, a statement can give any name to a field. */
const FORMATS_WITH_NAMES: ReadonlySet<string> = new Set([
  'JSON',
  'JSON_SR',
  'AVRO',
  'PROTOBUF',
  'DEBEZIUM',
])
/** Producers choose the origins. The records of further ones get all rules. */
const MAX_ORIGINS = 900

/** The masks of the sources of one query. */
export class SourceMasks {
  readonly #all: Rules
  readonly #topics: readonly string[]
  readonly #lookUp: TopicMasks
  readonly #byTopic = new Map<string, Rules>()

  private constructor(lookUp: TopicMasks, sources: readonly Source[]) {
    this.#all = lookUp.rules
    this.#topics = sources.map(({ topic }) => topic)
    this.#lookUp = lookUp
  }

  /** Rejects with an HttpError if a source cannot be masked. */
  static async load(lookUp: TopicMasks, sources: readonly Source[]): Promise<SourceMasks> {
    const masks = new SourceMasks(lookUp, sources)
    for (const source of sources) {
      await masks.#load(source.topic)
      if (masks.isMasked(source) && hasHeaderColumns(source))
        rejectWith(403, `The topic of ${source.name} is masked, so its headers cannot be columns`)
    }
    return masks
  }

  isMasked({ topic }: Source): boolean {
    return this.#of(topic).length > 0
  }

  ruleNames({ topic }: Source): string[] {
    return this.#of(topic).map(({ name }) => name)
  }

  /** Returns a serde that reads masked rows. */
  readonly wrapSerde = (source: Source, part: RecordPart, serde: Serde<Row>): Serde<Row> => {
    if (this.#all.length === 0) return serde
    // Only these methods are taken over, because others could read past `deserialize`.
    return {
      serialize: (row, context) => serde.serialize(row, context),
      ...(serde.prepareTopic && { prepareTopic: serde.prepareTopic.bind(serde) }),
      ...(serde.ownHeader && { ownHeader: serde.ownHeader.bind(serde) }),
      normalizes: () => true,
      prepareBytes: (bytes, context) => {
        const origins = this.#loadOrigins(context.headers)
        const schemas = serde.prepareBytes?.(bytes, context)
        return origins === undefined ? schemas : Promise.all([origins, schemas])
      },
      deserialize: (bytes, context) => {
        const topics = [source.topic, ...originTopics(context.headers)]
        const rules = topics.flatMap((topic) => this.#of(topic))
        if (rules.length === 0) return serde.deserialize(bytes, context)
        if (hasHeaderColumns(source)) throw new Error('Its headers are masked')
        try {
          return maskRow(rules, source, part, serde.deserialize(bytes, context), bytes)
        } catch {
          throw new Error('The reason is hidden, because it could quote masked data')
        }
      },
    }
  }

  /** Leaves out the headers that a rule of any source applies to, since a sink lacks that rule. */
  readonly maskHeaders = (headers: readonly RecordHeader[]): readonly RecordHeader[] => {
    if (headers.length === 0 || this.#all.length === 0) return headers
    const rules = [...this.#topics, ...originTopics(headers)].flatMap((topic) => this.#of(topic))
    const isShown = ({ key }: RecordHeader): boolean =>
      maskHeaders(rules, [{ key, value: null }])[0]?.value === null
    return rules.length === 0 ? headers : headers.filter(isShown)
  }

  #of(topic: string): Rules {
    return this.#byTopic.get(topic) ?? this.#all
  }

  async #load(topic: string): Promise<void> {
    this.#byTopic.set(topic, await this.#lookUp.ofTopic(topic))
  }

  #loadOrigins(headers: readonly RecordHeader[]): Promise<unknown> | undefined {
    const unknown = originTopics(headers)
      .filter((topic) => !this.#byTopic.has(topic))
      .slice(0, Math.max(0, MAX_ORIGINS - this.#byTopic.size))
    return unknown.length === 0 ? undefined : Promise.all(unknown.map((topic) => this.#load(topic)))
  }
}

function hasHeaderColumns({ values }: Source): boolean {
  return values.some(({ headers }) => headers !== undefined)
}

/** A masked STRING shows a substitute, and a masked value of any other type is NULL. */
function maskRow(rules: Rules, source: Source, part: RecordPart, row: Row, bytes: Buffer): Row {
  // A change event need not have a row.
  if (row === null || row === TRUNCATION) return row
  const [format, columns] =
    part === 'key' ? [source.keyFormat, source.keys] : [source.valueFormat, source.values]
  const hasNames = FORMATS_WITH_NAMES.has(format.name) && !format.isUnwrapped
  const isPlainKey = part === 'key' && columns.length === 1 && format.name !== 'PROTOBUF_NOSR'
  const isHidden = actionFor(rules, `$${part}`) !== undefined || !(hasNames || isPlainKey)
  const isInAfter = part === 'value' && format.name === 'DEBEZIUM'
  const hasMaskedParent =
    isMaskedPayload(rules, bytes) || (isInAfter && actionFor(rules, 'after') !== undefined)
  if (isHidden || hasMaskedParent)
    return columns.map(({ type }) => (type.kind === 'STRING' ? HIDDEN : null))
  if (!hasNames && columns[0]?.type.kind === 'BYTES') return [null]
  return maskFields(rules, columns, row)
}

/** The columns of Connect's JSON are in its `payload` without naming it. */
function isMaskedPayload(rules: Rules, bytes: Buffer): boolean {
  if (actionFor(rules, 'payload') === undefined) return false
  return isConnectEnvelope(unlessThrown((): unknown => JSON.parse(bytes.toString())))
}

function maskFields(rules: Rules, fields: readonly Field[], row: Row): Row {
  return fields.map(({ name, type }, index) => maskField(rules, name, type, row[index] ?? null))
}

function maskField(rules: Rules, name: string, type: SqlType, value: Value): Value {
  // A column with a dot also reads the field with an underscore in its place.
  const action = actionFor(rules, name) ?? actionFor(rules, name.replaceAll('.', '_'))
  if (action === undefined) return maskContent(rules, type, value)
  if (action === 'remove' || type.kind !== 'STRING') return null
  return substitute(action, maskContent(rules, type, value))
}

function maskContent(rules: Rules, type: SqlType, value: Value): Value {
  if (value === null) return null
  switch (type.kind) {
    case 'STRING':
      // A column of this type gets a nested object as text, and a key also a binary record.
      return /[{\0]/.test(value as string) ? HIDDEN : value
    case 'STRUCT':
      return maskFields(rules, type.fields, value as Row)
    case 'ARRAY':
      return (value as Row).map((item) => maskContent(rules, type.item, item))
    case 'MAP':
      // It may have been read from a list of objects with these fields.
      if ((actionFor(rules, 'key') ?? actionFor(rules, 'value')) !== undefined) return null
      return new Map(
        Array.from(value as ReadonlyMap<Value, Value>, ([key, item]) => [
          key,
          maskField(rules, String(key), type.value, item),
        ]),
      )
    default:
      return value
  }
}
