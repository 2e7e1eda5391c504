import { ConfigException, ConnectError, Schema, Struct } from '@samsa/connect'
import type { StructSchema } from '@samsa/connect'
import type { CaptureContext } from '../capture/database.ts'
import { reportOmission } from '../capture/omissions.ts'
import { filterOf, compilePattern, matcherOf, patternsOf } from '../patterns.ts'
import type { CaptureConfig, CommonConfig } from '../settings.ts'
import { columnsAt, idOf, indexesOf } from '../table.ts'
import type { Row, Table, TableName } from '../table.ts'
import { textType } from '../types/scalars.ts'
import { alteredColumns, columnRules, plainField } from './column-rules.ts'
import type { FieldFormat } from './column-rules.ts'
import { optionalInt64 } from './source.ts'
import { transactionBlockSchema } from './transactions.ts'

/** The topic and the schemas for one version of a table. */
export interface TableFormat {
  readonly id: string
  readonly topic: string
  readonly envelope: StructSchema
  /** The positions in a row of the columns that keys and values have. */
  readonly keyIndexes: readonly number[]
  readonly valueIndexes: readonly number[]
  /** The positions of the columns in which sinks can recognize a placeholder. */
  readonly placeholders: ReadonlySet<number>
  changesKey(before: Row, after: Row): boolean
  keyOf(row: Row): Struct | null
  valueOf(row: Row): Struct
}

export function adjusted(name: string, mode: CaptureConfig['field.name.adjustment.mode']): string {
  if (mode === 'none') return name
  if (mode === 'avro') return name.replace(/^\d/, '_$&').replaceAll(/\W/g, '_')
  return name.replaceAll(
    /^\d|[\W_]/g,
    (character) => `_u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

export function topicName(config: CommonConfig, { namespace, name }: TableName): string {
  return [config['topic.prefix'], namespace, name]
    .join(config['topic.delimiter'])
    .replaceAll(/[^\w.-]/g, '_')
}

/** `kind` is Key, Value or Envelope. */
export function schemaName(
  topic: string,
  kind: string,
  mode: CaptureConfig['schema.name.adjustment.mode'],
): string {
  return [...topic.split('.').map((part) => adjusted(part, mode)), kind].join('.')
}

/** The columns of a record's key: those of `message.key.columns`, or the table's key. */
export function resolveKeyColumns(
  table: TableName & { columns: readonly { name: string }[]; key: readonly string[] },
  config: CaptureConfig,
): readonly string[] {
  const chosen = config['message.key.columns'].split(';').flatMap((rule) => {
    const colon = rule.lastIndexOf(':')
    if (colon < 0 || !compilePattern(rule.slice(0, colon)).test(idOf(table))) return []
    return patternsOf(rule.slice(colon + 1)).flatMap((pattern) =>
      table.columns.filter(({ name }) => pattern.test(name)),
    )
  })
  return chosen.length > 0 ? [...new Set(chosen.map(({ name }) => name))] : table.key
}

export class TableFormats {
  readonly #known = new WeakMap<Table, TableFormat>()
  readonly #config: CaptureConfig
  readonly #source: StructSchema
  readonly #context: CaptureContext
  readonly #applyRules: ReturnType<typeof columnRules>

  constructor(config: CaptureConfig, context: CaptureContext, source: StructSchema) {
    this.#config = config
    this.#source = source
    this.#context = context
    this.#applyRules = columnRules(context)
  }

  of(table: Table): TableFormat {
    let format = this.#known.get(table)
    if (!format) this.#known.set(table, (format = this.#create(this.#withTextColumns(table))))
    return format
  }

  #withTextColumns(table: Table): Table {
    const isText = matcherOf(this.#config['column.text.list'])
    const columns = table.columns.map((column) =>
      isText(`${idOf(table)}.${column.name}`)
        ? { ...column, type: textType(), defaultValue: undefined }
        : column,
    )
    return { ...table, columns }
  }

  #create(table: Table): TableFormat {
    const config = this.#config
    const id = idOf(table)
    const topic = topicName(config, table)
    const nameOf = (kind: string): string =>
      schemaName(topic, kind, config['schema.name.adjustment.mode'])
    const isIncluded = filterOf(config['column.include.list'], config['column.exclude.list'])
    const keyIndexes = indexesOf(table, resolveKeyColumns(table, config))
    const valueIndexes = table.columns.flatMap(({ name, type }, index) =>
      type && isIncluded(`${id}.${name}`) ? [index] : [],
    )
    this.#checkRulesOfRoots(table, valueIndexes)
    const unmapped = table.columns.flatMap(({ name, type, sqlType }) =>
      !type && isIncluded(`${id}.${name}`) ? [`${name} ${sqlType.name}`] : [],
    )
    this.#context.warning(
      `columns of ${id}`,
      unmapped.length > 0
        ? `Events of ${id} omit columns of unknown types: ${unmapped.join(', ')}. column.text.list sends them as text.`
        : undefined,
    )
    const key = this.#struct(table, keyIndexes, nameOf('Key'), false)
    const value = this.#struct(table, valueIndexes, nameOf('Value'), true)
    const envelope = Schema.struct(
      {
        before: value.schema,
        after: value.schema,
        source: this.#source,
        transaction: transactionBlockSchema,
        op: Schema.string(),
        ts_ms: optionalInt64,
        ts_us: optionalInt64,
        ts_ns: optionalInt64,
      },
      { name: nameOf('Envelope'), version: 2 },
    )
    return {
      id,
      topic,
      envelope,
      keyIndexes,
      valueIndexes,
      placeholders: new Set(value.placeholders.filter((index) => !keyIndexes.includes(index))),
      // An old row without a required key column only has the columns of another replica identity.
      changesKey: (before, after) =>
        keyIndexes.some(
          (index) =>
            before[index] !== after[index] &&
            (before[index] !== null || table.columns[index]?.optional === true),
        ),
      keyOf: keyIndexes.length > 0 ? key.read : () => null,
      valueOf: value.read,
    }
  }

  /** Rules match the names in events, so one for a partitioned table can miss a partition. */
  #checkRulesOfRoots(table: Table, sent: readonly number[]): void {
    const isAltered = alteredColumns(this.#context.properties)
    const isExcluded = matcherOf(this.#config['column.exclude.list'])
    for (const { name } of columnsAt(table, sent)) {
      const id = `${idOf(table)}.${name}`
      const hidden = table.roots
        ?.map((root) => `${root}.${name}`)
        .find((one) => isAltered(one) || isExcluded(one))
      if (hidden !== undefined && !isAltered(id))
        throw new ConnectError(
          `The rule that hides ${hidden} does not apply to ${id}, because a partition has events ` +
            'under its own name. Let the rule match the partitions too.',
        )
    }
  }

  #struct(
    table: Table,
    indexes: readonly number[],
    name: string,
    isValue: boolean,
  ): { schema: StructSchema; placeholders: number[]; read: (row: Row) => Struct } {
    const fields = indexes.map((index): [string, FieldFormat] => {
      const column = table.columns[index]
      const id = `${idOf(table)}.${column?.name}`
      if (!column?.type)
        throw new ConfigException(
          `The key column ${id} has an unknown type. Set column.text.list or message.key.columns.`,
        )
      const warn =
        this.#config['event.converting.failure.handling.mode'] === 'fail'
          ? undefined
          : (message: string) =>
              reportOmission(this.#context, { cause: 'value', table: id }, message)
      const plain = plainField(table, column, column.type, index, warn)
      return [
        adjusted(column.name, this.#config['field.name.adjustment.mode']),
        isValue ? this.#applyRules(idOf(table), column, plain) : plain,
      ]
    })
    const schema = Schema.struct(new Map(fields.map(([field, format]) => [field, format.schema])), {
      name,
      optional: isValue,
    })
    if (schema.fields.length < fields.length)
      throw new ConfigException(
        `field.name.adjustment.mode gives two columns of ${idOf(table)} one name`,
      )
    const readers = fields.map(([, format]) => format.read)
    return {
      schema,
      placeholders: indexes.filter((_, place) => fields[place]?.[1].hasPlaceholder),
      read: (row) =>
        new Struct(
          schema,
          readers.map((read) => read(row)),
        ),
    }
  }
}
