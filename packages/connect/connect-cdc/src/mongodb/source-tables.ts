// What `samsa connect verify` needs to know of a connector.
import { ConnectError, parseSettings, withPrefix } from '@samsa/connect'
import type { Properties, SideAccess, SourceTables } from '@samsa/connect'
import { findObstacles } from '../capture/repair.ts'
import { topicName } from '../events/table-format.ts'
import { parseUnwrapping } from '../transforms/new-document-state.ts'
import { parseDeletes } from '../transforms/new-record-state.ts'
import type { NameFilter } from '../patterns.ts'
import { CHECK_OPTIONS, connectionString, createClient } from './client.ts'
import { sourcePartition } from './document-writer.ts'
import { parseProgress } from './progress.ts'
import { collectionFilter, mongoSettings, splitId } from './settings.ts'
import type { MongoConfig } from './settings.ts'
import { MongoSide } from './side.ts'
import type { Unwrapping } from './side-cells.ts'

/** These log in with the files or the environment of the machine that connects. */
const AMBIENT = /[?&]authMechanism=(?!SCRAM-|PLAIN|DEFAULT)/i

function findUnwrapping(...connectors: Properties[]): Unwrapping {
  for (const properties of connectors)
    for (const alias of properties['transforms']?.split(',') ?? []) {
      const keys = withPrefix(properties, `transforms.${alias.trim()}.`)
      if (keys['type']?.trim().endsWith('ExtractNewDocumentState')) return parseUnwrapping(keys)
    }
  throw new ConnectError(
    'Neither connector has the transform ExtractNewDocumentState, so the sink gets no documents.',
  )
}

/** Tests for the columns that transforms and sinks add, or give another name. */
function addedColumns(unwrapping: Unwrapping, ...connectors: Properties[]): NameFilter {
  const named = connectors
    .flatMap((properties) => Object.entries(properties))
    .flatMap(([key, value]) => {
      if (/^transforms\..+\.field$/.test(key)) return value.trim().replace(/[!?]$/, '')
      const pairs = /^transforms\..+\.renames$/.test(key) ? value.split(',') : []
      return pairs.map((pair) => pair.split(':').at(-1)?.trim())
    })
  const prefix = unwrapping['add.fields.prefix']
  const added = unwrapping['add.fields'].map(
    (field) => prefix + field.replace(/.*:/, '').replaceAll('.', '_'),
  )
  return (name) => /^(__|_cdc|_kafka)/.test(name) || named.includes(name) || added.includes(name)
}

function connect(config: MongoConfig, { url, user, password, isOwn, world }: SideAccess) {
  if (!isOwn && (AMBIENT.test(decodeURIComponent(url)) || config['mongodb.ssl.keystore'] !== ''))
    throw new ConnectError(
      'The connector logs in with an identity of its worker. Give a file with its configuration.',
    )
  const address = {
    'mongodb.connection.string': url,
    'mongodb.user': user ?? '',
    'mongodb.password': password ?? '',
  }
  return createClient({ ...config, ...address }, { world, connectorName: 'verify' }, CHECK_OPTIONS)
}

export function describeCollections(properties: Properties, sink: Properties): SourceTables {
  // The address is not parsed, because its variables have not been replaced.
  const hosts = properties['mongodb.hosts'] ?? ''
  const config = parseSettings(mongoSettings, { ...properties, 'mongodb.hosts': '' })
  const unwrapping = findUnwrapping(properties, sink)
  const isCaptured = collectionFilter(config)
  const { whyNoRows, whyNoDeletes } = findObstacles(properties)
  const hasStages = config['cursor.pipeline'] !== ''
  const { mode, keepsTombstones } = parseDeletes(unwrapping)
  const dropsDeletes = !keepsTombstones && !mode.includes('tombstone')
  return {
    url: connectionString({ ...config, 'mongodb.hosts': hosts }),
    user: properties['mongodb.user'],
    password: properties['mongodb.password'],
    hasChangeEvents: true,
    async open(access) {
      const client = await connect(config, access).connect()
      return new MongoSide(client, config, unwrapping, addedColumns(unwrapping, properties, sink))
    },
    repair: {
      partition: sourcePartition(config),
      whyNoRows: hasStages
        ? 'would send documents past its cursor.pipeline. Remove that for the repair'
        : whyNoRows,
      whyNoDeletes: dropsDeletes
        ? 'ExtractNewDocumentState deletes no rows. Set delete.tombstone.handling.mode=tombstone'
        : whyNoDeletes,
      isInSnapshot(offset) {
        const { incremental, incrementalPaused } = parseProgress(offset)
        const isBackfilling = !incrementalPaused && incremental.some(({ bySignal }) => !bySignal)
        return isBackfilling || 'initsync' in offset
      },
    },
    topicOf(name) {
      const id = name.join('.')
      const hasTopic = isCaptured(id) && id !== config['signal.data.collection']
      return hasTopic ? topicName(config, splitId(id)) : undefined
    },
    fieldOf: (_name, field) => field,
  }
}
