// The publication decides which changes the log reports, and under which names.
import { ConnectError } from '@samsa/connect'
import type { CaptureContext } from '../capture/database.ts'
import { reportOmission } from '../capture/omissions.ts'
import type { Omission } from '../capture/omissions.ts'
import { quotedTable } from '../capture/sql.ts'
import { idOf } from '../table.ts'
import { dialect } from './connection.ts'
import type { Connection } from './connection.ts'
import { isStreamed, leavesOf, rootsOf } from './listing.ts'
import type { ListedTable } from './listing.ts'
import type { PostgresConfig } from './settings.ts'

export interface Publication {
  /** Changes with its options. */
  readonly version: string
  readonly hasAllTables: boolean
  readonly viaRoot: boolean
  /** Whether the user may change it. */
  readonly isOwned: boolean
  /** The operations that it omits, as the letters of `skipped.operations`. */
  readonly omits: readonly string[]
}

const PUBLICATION = `SELECT xmin::text AS version,
    puballtables AS "hasAllTables", pubviaroot AS "viaRoot",
    pg_has_role(pubowner, 'USAGE') AS "isOwned",
    ARRAY(SELECT letter FROM (VALUES ('c', pubinsert), ('u', pubupdate), ('d', pubdelete),
      ('t', pubtruncate)) operations (letter, published) WHERE NOT published) AS omits
  FROM pg_publication WHERE pubname = $1`

export async function readPublication(
  connection: Connection,
  config: PostgresConfig,
): Promise<Publication | undefined> {
  const name = config['publication.name']
  const [found] = await connection.query<Publication>(PUBLICATION, name)
  if (found || config['publication.autocreate.mode'] !== 'disabled') return found
  throw new ConnectError(
    `The publication ${name} does not exist, and publication.autocreate.mode is disabled`,
  )
}

/** Without ONLY, the tables that inherit from them would be included. */
export const tableList = (tables: readonly ListedTable[]): string =>
  tables.map((table) => `ONLY ${quotedTable(dialect, table)}`).join(', ')

const listIds = (tables: readonly ListedTable[]): string => tables.map(idOf).join(', ')

/** Whether a partitioned table is captured, and none of its partitions. */
function isCapturedAsRoot(table: ListedTable): boolean {
  const leaves = leavesOf(table)
  return table.isCaptured && leaves.length > 0 && !leaves.some(({ isCaptured }) => isCaptured)
}

/** It must exist before the slot, which sees the catalog as it was at each change. */
export async function createPublication(
  connection: Connection,
  config: PostgresConfig,
  tables: readonly ListedTable[],
): Promise<void> {
  const { 'publication.name': name, 'publication.autocreate.mode': mode } = config
  const captured = tables.filter(({ isCaptured, isLogged }) => isCaptured && isLogged)
  if (mode === 'filtered' && captured.length === 0)
    throw new ConnectError(
      `No table matches the include and exclude lists, so the publication ${name} would be empty`,
    )
  const scope = {
    all_tables: 'FOR ALL TABLES',
    filtered: `FOR TABLE ${tableList(captured)}`,
    no_tables: '',
    disabled: '',
  }[mode]
  const viaRoot = config['publish.via.partition.root'] ?? tables.some(isCapturedAsRoot)
  const generated = connection.version >= 180_000 ? ', publish_generated_columns = stored' : ''
  await connection.query(
    `CREATE PUBLICATION ${dialect.quote(name)} ${scope}
    WITH (publish_via_partition_root = ${viaRoot}${generated})`,
  )
}

/** The captured tables whose changes the log has under no name. */
export function unpublished(tables: readonly ListedTable[]): ListedTable[] {
  const isAbsent = (leaf: ListedTable): boolean =>
    ![leaf, ...rootsOf(leaf)].some(({ isPublished }) => isPublished)
  return tables.filter(
    (table) => table.isCaptured && leavesOf(table).length > 0 && leavesOf(table).every(isAbsent),
  )
}

const alterPartitionRoot = (name: string, viaRoot: boolean): string =>
  `ALTER PUBLICATION ${dialect.quote(name)} SET (publish_via_partition_root = ${viaRoot})`

/** Throws a ConnectError if the changes of a captured table are reported under other names. */
function checkPartitions(name: string, table: ListedTable): void {
  const alter = (viaRoot: boolean): string => alterPartitionRoot(name, viaRoot)
  const root = rootsOf(table).find(({ isPublished }) => isPublished)
  if (root && !root.isCaptured)
    throw new ConnectError(
      `The publication ${name} reports the changes of ${idOf(table)} as those of ${idOf(root)}, ` +
        `which is not captured. Capture that table, or run ${alter(false)}`,
    )
  if (isCapturedAsRoot(table) && leavesOf(table).some(({ isPublished }) => isPublished))
    throw new ConnectError(
      `The publication ${name} reports the changes of ${idOf(table)} as those of its ` +
        `partitions, which are not captured. Capture them, or run ${alter(true)}`,
    )
  const unlogged = leavesOf(table).filter(({ isLogged }) => !isLogged)
  if (table.isPublished && unlogged.length > 0)
    throw new ConnectError(
      `The log has no changes of the foreign or unlogged partitions ${listIds(unlogged)} of ` +
        `${idOf(table)}. Capture its other partitions in its place, and run ${alter(false)}`,
    )
}

const operationNames: Readonly<Record<string, string>> = {
  c: 'inserts',
  u: 'updates',
  d: 'deletes',
  t: 'truncates',
}

/**
 * Warns about what the configuration captures and the publication omits. `joining` are about to be
 * added to it. Throws a ConnectError.
 */
export function checkPublication(
  config: PostgresConfig,
  context: CaptureContext,
  publication: Publication,
  tables: readonly ListedTable[],
  joining: readonly ListedTable[],
): void {
  const name = config['publication.name']
  const warn = (cause: Omission['cause'], items: string, message: string): void =>
    reportOmission(context, { cause }, items === '' ? undefined : message)
  for (const table of tables) if (table.isCaptured) checkPartitions(name, table)

  const missing = listIds(unpublished(tables).filter((table) => !joining.includes(table)))
  warn(
    'unpublished',
    missing,
    `The publication ${name} has no changes of ${missing}, so snapshots omit them too. Exclude ` +
      'them, or add them to it. For that a table must be logged, and needs a primary key or ' +
      'REPLICA IDENTITY FULL to accept updates.',
  )
  const heirs = listIds(
    tables
      .filter(({ isCaptured }) => isCaptured)
      .flatMap(({ children }) => children)
      .filter((child) => !child.isCaptured && !rootsOf(child).some(isStreamed)),
  )
  warn(
    'inheritance',
    heirs,
    `The rows of ${heirs} have no events, although their parent tables are captured. ` +
      'Add them to table.include.list.',
  )
  const omitted = publication.omits
    .filter((letter) => !config['skipped.operations'].includes(letter))
    .map((letter) => operationNames[letter])
    .join(', ')
  warn(
    'operation',
    omitted,
    `The publication ${name} omits ${omitted}. Change its option "publish", or skipped.operations.`,
  )
  warnOfUnappliedSettings(config, context, publication)
  warnOfPartialIdentity(context, tables)
}

function warnOfPartialIdentity(context: CaptureContext, tables: readonly ListedTable[]): void {
  const [warning] = tables
    .filter(({ isCaptured, identity }) => isCaptured && identity === 'f')
    .flatMap((root) =>
      leavesOf(root)
        .filter(({ isLogged, identity }) => isLogged && identity !== 'f')
        .map(
          (leaf) =>
            `REPLICA IDENTITY FULL of ${idOf(root)} does not apply to its partition ${idOf(leaf)}, ` +
            'so old rows lack columns. Set it for each partition, as replica.identity.autoset.values does.',
        ),
    )
  context.warning('identity of partitions', warning)
}

/** Applies `publish.via.partition.root`, unless others manage the publication. True if it did. */
export async function applyPartitionRoot(
  connection: Connection,
  config: PostgresConfig,
  { viaRoot, isOwned }: Publication,
): Promise<boolean> {
  const mayAlter = isOwned && config['publication.autocreate.mode'] !== 'disabled'
  if (!mayAlter || config['publish.via.partition.root'] !== !viaRoot) return false
  await connection.query(alterPartitionRoot(config['publication.name'], !viaRoot))
  return true
}

function warnOfUnappliedSettings(
  config: PostgresConfig,
  context: CaptureContext,
  { viaRoot, hasAllTables }: Publication,
): void {
  const { 'publication.name': name, 'publication.autocreate.mode': mode } = config
  context.warning(
    'partition root',
    config['publish.via.partition.root'] === !viaRoot
      ? `publish.via.partition.root has no effect on the publication ${name}. ` +
          `Let its owner run ${alterPartitionRoot(name, !viaRoot)}.`
      : undefined,
  )
  const isSet = context.properties['publication.autocreate.mode'] !== undefined
  const contradicts = mode !== 'disabled' && hasAllTables !== (mode === 'all_tables')
  context.warning(
    'publication mode',
    isSet && contradicts
      ? `publication.autocreate.mode=${mode} has no effect, because the publication ${name} ` +
          `exists for ${hasAllTables ? 'all' : 'chosen'} tables, which PostgreSQL cannot change. ` +
          'Set the mode to disabled to keep it. Or set another publication.name, which is a gap in the log.'
      : undefined,
  )
}
