import {
  defineTransform,
  fieldOf,
  otherKeys,
  perSchema,
  requireField,
  Schema,
  setting,
  Struct,
} from '@samsa/connect'
import type {
  ConfigOf,
  ConnectRecord,
  Header,
  StructSchema,
  Transform,
  Value,
} from '@samsa/connect'
import { blockOf, envelopeOf } from './envelope.ts'

/** `ExtractNewDocumentState` has them too. */
export const unwrapSettings = {
  'delete.tombstone.handling.mode': setting.choice(
    ['tombstone', 'drop', 'rewrite', 'rewrite-with-tombstone', 'delete-to-tombstone'],
    {
      default: null,
      doc: 'Whether a delete becomes a null value (`tombstone`, the default), nothing, or the old row with `__deleted`. Only `delete-to-tombstone` also removes the schema.',
    },
  ),
  'delete.handling.mode': setting.choice(['drop', 'rewrite', 'none'], {
    default: null,
    doc: 'The older key for deletes; `none` gives a null value. With only `drop.tombstones` it is `drop`.',
  }),
  'drop.tombstones': setting.boolean({
    default: null,
    doc: 'The older key for the tombstone after a delete. With only `delete.handling.mode` it is true.',
  }),
  'add.fields': setting.list({
    aliases: ['add.source.fields'],
    default: [],
    doc: 'Fields of the envelope to add to the row, such as `op,source.ts_ms,table:name`.',
  }),
  'add.fields.prefix': setting.string({ default: '__', doc: 'The start of their names.' }),
  'add.headers': setting.list({ default: [], doc: 'Fields of the envelope to add as headers.' }),
  'add.headers.prefix': setting.string({ default: '__', doc: 'The start of their names.' }),
}

const settings = {
  ...unwrapSettings,
  'replace.null.with.default': setting.boolean({
    default: false,
    doc: 'Whether a column that is null gets the default of its schema.',
  }),
  'route.by.field': setting.string({
    default: '',
    doc: 'A column whose value replaces the topic.',
  }),
}

/** A field of the envelope under its new name. */
interface Addition {
  readonly name: string
  readonly schema: Schema
  readonly read: (envelope: Struct) => Value
}

const newName = (reference: string, prefix: string): string =>
  prefix + (reference.split(':')[1] ?? reference.replace('.', '_'))

/**
 * A name without a block is looked up in the envelope, its source and its transaction. Unknown
 * names are omitted.
 */
export function parseAdditions(
  references: readonly string[],
  prefix: string,
  envelope: StructSchema,
): Addition[] {
  return references.flatMap((reference) => {
    const [name = '', given] = reference.replace(/:.*/, '').split('.').toReversed()
    for (const block of given === undefined ? ['', 'source', 'transaction'] : [given]) {
      const parent = block === '' ? envelope : fieldOf(envelope, block)?.schema
      const field = parent?.type === 'struct' ? fieldOf(parent, name) : undefined
      if (!field) continue
      const read = (value: Struct): Value =>
        (block === '' ? value : blockOf(value, block))?.get(name, false) ?? null
      return [
        {
          name: newName(reference, prefix),
          schema: { ...field.schema, optional: true, defaultValue: undefined },
          read,
        },
      ]
    }
    return []
  })
}

export function withHeaders<R extends ConnectRecord>(record: R, added: readonly Header[]): R {
  return added.length === 0 ? record : { ...record, headers: [...(record.headers ?? []), ...added] }
}

/** Of `add.headers`, a tombstone only gets the operation. */
export function tombstoneHeaders(config: ConfigOf<typeof unwrapSettings>): Header[] {
  return config['add.headers']
    .filter((reference) => /^op(:|$)/.test(reference))
    .map((reference) => ({
      key: newName(reference, config['add.headers.prefix']),
      schema: Schema.string(),
      value: 'd',
    }))
}

/** The two older keys count as in Debezium 2.7: only without the newer one. */
export function parseDeletes(config: ConfigOf<typeof unwrapSettings>) {
  const { 'delete.handling.mode': older, 'drop.tombstones': dropsTombstones } = config
  const usesOlder = older !== null || dropsTombstones !== null
  const mode = config['delete.tombstone.handling.mode'] ?? (usesOlder ? undefined : 'tombstone')
  if (mode !== undefined) return { mode, keepsTombstones: mode === 'rewrite-with-tombstone' }
  return {
    mode: older === 'none' ? 'tombstone' : (older ?? 'drop'),
    keepsTombstones: dropsTombstones === false,
  }
}

function create(config: ConfigOf<typeof settings>): Transform {
  const { mode, keepsTombstones } = parseDeletes(config)
  const deleted: Addition = {
    name: '__deleted',
    schema: Schema.string({ optional: true }),
    read: (value) => `${value.get('after') === null}`,
  }
  const planFor = perSchema((envelope: StructSchema) => {
    const row = requireField(envelope, 'after').schema
    const fields = [
      ...(mode.startsWith('rewrite') ? [deleted] : []),
      ...parseAdditions(config['add.fields'], config['add.fields.prefix'], envelope),
    ]
    const all = [...(row.type === 'struct' ? row.fields : []), ...fields].map(
      ({ name, schema }) => [name, schema] as const,
    )
    const headers = parseAdditions(config['add.headers'], config['add.headers.prefix'], envelope)
    return { row, fields, headers, flat: Schema.struct(all, { ...row, optional: false }) }
  })
  const onTombstone = tombstoneHeaders(config)

  return (record) => {
    if (record.value === null) return keepsTombstones ? withHeaders(record, onTombstone) : null
    const envelope = envelopeOf(record)
    if (!envelope) return record
    const after = blockOf(envelope, 'after')
    const row = after ?? blockOf(envelope, 'before')
    const isDroppedDelete = !after && mode === 'drop'
    if (!row || isDroppedDelete) return null
    const plan = planFor(envelope.schema)
    const route = config['route.by.field'] && row.get(config['route.by.field'])
    const topic = typeof route === 'string' && route.trim() !== '' ? route : record.topic
    const base = withHeaders(
      record,
      plan.headers.map(({ name, schema, read }) => ({ key: name, schema, value: read(envelope) })),
    )
    if (!after && !mode.startsWith('rewrite'))
      return { ...base, topic, valueSchema: mode === 'tombstone' ? plan.row : null, value: null }
    const columns = config['replace.null.with.default']
      ? row.schema.fields.map((field) => row.get(field, true))
      : row.values
    const values = [...columns, ...plan.fields.map(({ read }) => read(envelope))]
    return { ...base, topic, valueSchema: plan.flat, value: new Struct(plan.flat, values) }
  }
}

/**
 * Replaces a change event with its row, for sinks that do not know the envelope. It drops truncate
 * events.
 */
export const extractNewRecordState = defineTransform({
  className: 'io.debezium.transforms.ExtractNewRecordState',
  settings,
  otherKeys: {
    ...otherKeys.unsupported('Use `ReplaceField`.', ['drop.fields.header.name']),
    ...otherKeys.harmless('They only apply with `drop.fields.header.name`.', [
      'drop.fields.from.key',
      'drop.fields.keep.schema.compatible',
    ]),
    ...otherKeys.unsupported('Use `add.headers=op`.', ['operation.header=false']),
  },
  create,
})
