import { setting, valid } from '@samsa/connect'
import type { ConfigOf } from '@samsa/connect'
import { hostsOf } from '../capture/hosts.ts'
import { compilePattern } from '../patterns.ts'
import { captureSettings, parsedBy, patterns } from '../settings.ts'

const slotName = valid.that('a slot name', (text) =>
  /^[a-z\d_]{1,63}$/.test(text) ? undefined : 'Use up to 63 of a-z, 0-9 and "_"',
)

/** Reads `TABLES:IDENTITY,…`. Throws a SyntaxError. */
export function identityRules(
  list: string,
): { pattern: RegExp; identity: string; index: string | undefined }[] {
  return (list.match(/[^,]+/g) ?? []).map((rule) => {
    const [, tables = '', identity, index] =
      /^(.+):\s*(DEFAULT|FULL|NOTHING|INDEX\s+(\S+))\s*$/i.exec(rule) ?? []
    if (identity === undefined)
      throw new SyntaxError(
        `"${rule}" does not end with :DEFAULT, :FULL, :NOTHING or :INDEX and a name`,
      )
    return { pattern: compilePattern(tables), identity, index }
  })
}

export const postgresSettings = {
  ...captureSettings,
  'database.port': setting.int({
    default: 5432,
    valid: valid.between(1, 65_535),
    doc: 'The port of the server.',
  }),
  'database.dbname': setting.string({ importance: 'HIGH', doc: 'The database to capture.' }),
  'database.sslmode': setting.choice(
    ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'],
    {
      default: 'prefer',
      doc: 'Whether to use TLS, and what to verify.',
    },
  ),
  'plugin.name': setting.choice(['pgoutput', 'decoderbufs', 'wal2json'], {
    warning: (name) =>
      name.toLowerCase() === 'pgoutput'
        ? undefined
        : 'has no effect: the task uses pgoutput, which gives the same events. It needs a publication, and cannot read the slot of another plugin.',
    default: 'pgoutput',
    doc: 'The changes are always decoded by `pgoutput`, which gives the same events. The other names cause a warning.',
  }),
  'slot.name': setting.string({
    default: 'debezium',
    valid: slotName,
    doc: 'The replication slot. Each connector needs its own.',
  }),
  'slot.failover': setting.boolean({
    default: null,
    doc: 'Whether standbys may copy the slot, also one that exists. By default they may on a primary of PostgreSQL 17 or later.',
  }),
  'slot.drop.on.delete': setting.boolean({
    default: false,
    doc: 'Whether deleting the connector drops its slot. Otherwise a connector with the same name continues at the offset.',
  }),
  'slot.drop.on.stop': setting.boolean({
    aliases: ['slot.drop_on_stop'],
    default: false,
    doc: 'Whether stopping the task drops its slot. Each start then needs a snapshot.',
  }),
  'slot.warning.bytes': setting.long({
    default: 2 ** 30,
    valid: valid.atLeast(0),
    doc: 'The task warns when its slot retains this much WAL, or half of `max_slot_wal_keep_size`.',
  }),
  'status.update.interval.ms': setting.int({
    default: 10_000,
    valid: valid.atLeast(1),
    doc: 'The time between reports to the server, and between checks of the slot.',
  }),
  'publication.name': setting.string({
    default: 'dbz_publication',
    doc: 'The publication that selects the changes.',
  }),
  'publication.autocreate.mode': setting.choice(
    ['all_tables', 'filtered', 'no_tables', 'disabled'],
    {
      default: 'all_tables',
      doc: 'The tables of a missing publication. `filtered` also keeps an existing one at the captured tables, and adds those that are created later.',
    },
  ),
  'publish.via.partition.root': setting.boolean({
    default: null,
    doc: 'Whether the publication reports partitions as their root table. By default a new one does if a root is captured without its partitions.',
  }),
  'replica.identity.autoset.values': setting.string({
    default: '',
    valid: parsedBy('tables:identity,…', identityRules),
    doc: 'The replica identities that the task sets at its start, such as `public.order.*:FULL,public.users:INDEX by_mail`. Partitions get that of their table, unless it is an index.',
  }),
  'schema.include.list': patterns('The schemas to capture. Empty means all.', 'schema.whitelist'),
  'schema.exclude.list': patterns('The schemas not to capture.', 'schema.blacklist'),
  'message.prefix.include.list': patterns(
    'The prefixes of the `pg_logical_emit_message` calls to capture. Empty means all.',
  ),
  'message.prefix.exclude.list': patterns('The prefixes not to capture.'),
  'hstore.handling.mode': setting.choice(['json', 'map'], {
    default: 'json',
    doc: 'The form of hstore values.',
  }),
  'interval.handling.mode': setting.choice(['numeric', 'string'], {
    default: null,
    doc: 'Intervals as microseconds or in ISO 8601. By default they are microseconds, and one with days is an error; `numeric` counts a day as 24 hours.',
  }),
  'money.fraction.digits': setting.short({
    default: 2,
    valid: valid.atLeast(0),
    doc: 'The scale of money values.',
  }),
  'include.unknown.datatypes': setting.boolean({
    default: null,
    doc: 'A column of a type without a mapping is a string with its text. With `true` it has the bytes of that text, and with `false` it is omitted.',
  }),
  'unavailable.value.placeholder': setting.string({
    aliases: ['toasted.value.placeholder'],
    default: '__debezium_unavailable_value',
    doc: 'Replaces a large (TOAST) value that an update did not change. After `hex:` it is given as bytes.',
  }),
  'unavailable.value.reselect': setting.choice(['needed', 'always'], {
    default: 'needed',
    doc: 'When such a value is selected from its table: where sinks could not recognize or use a placeholder, or always.',
  }),
}

export type PostgresConfig = ConfigOf<typeof postgresSettings>

export const slotId = (config: PostgresConfig, name: string): string =>
  `${name}@${hostsOf(config)
    .map((host) => `${host.name}:${host.port}`)
    .join()}`
