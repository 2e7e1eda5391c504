import { toDriver } from './client.ts'
import { parsePipeline, splitId } from './settings.ts'
import type { MongoConfig } from './settings.ts'

/** Debezium's `op` for the types of events that change a document. */
export const OPERATIONS: Readonly<Record<string, string>> = {
  insert: 'c',
  update: 'u',
  replace: 'u',
  delete: 'd',
}

/** After these, a copy keeps documents that its source no longer has under that name. */
export const REMOVALS = ['drop', 'rename']

/**
 * Spares the network most events of other collections. It may let too many pass, because the
 * connector applies the lists again.
 */
function ownFilter(config: MongoConfig): object {
  const conditions = [
    ['$ns.db', config['database.include.list']] as const,
    [{ $concat: ['$ns.db', '.', '$ns.coll'] }, config['collection.include.list']] as const,
  ].flatMap(([input, list]) => {
    // These characters mean the same to Java and to the server.
    const isPortable = /^([\w.*+|(), -]|\\\.)+$/.test(list)
    if (!isPortable) return []
    const regex = list.replaceAll(/ *, */g, '|')
    return config['filters.match.mode'] === 'regex' || !/[*+|()\\]/.test(list)
      ? [{ $regexMatch: { input, regex, options: 'i' } }]
      : []
  })
  const signals = splitId(config['signal.data.collection'])
  const captured = {
    operationType: { $in: [...Object.keys(OPERATIONS), ...REMOVALS] },
    $or: [{ $expr: { $and: conditions } }, { 'ns.db': signals.namespace, 'ns.coll': signals.name }],
  }
  // A rename may have a captured collection as its target.
  return { $match: { $or: [captured, { operationType: { $in: ['invalidate', 'rename'] } }] } }
}

function sizeFilter(maxBytes: number): object {
  const fits = (field: string) => ({ $lte: [{ $bsonSize: field }, maxBytes] })
  return { $match: { $expr: { $and: [fits('$fullDocument'), fits('$fullDocumentBeforeChange')] } } }
}

/**
 * The fields of an event that are read, in parts. The server sends each part as the only item of an
 * array, because the driver leaves nothing else undecoded. It splits a large event between parts.
 */
export const EVENT_PARTS = {
  head: [
    '_id',
    'operationType',
    'ns',
    'to',
    'documentKey',
    'clusterTime',
    'wallTime',
    'lsid',
    'txnNumber',
  ],
  before: ['fullDocumentBeforeChange'],
  after: ['fullDocument'],
  update: ['updateDescription'],
}

function projection(splits: boolean): object {
  // Each part takes time to decode.
  const chosen = splits ? EVENT_PARTS : { head: Object.values(EVENT_PARTS).flat() }
  const parts = Object.entries(chosen).map(([part, fields]) => [
    part,
    [Object.fromEntries(fields.map((field) => [field, `$${field}`]))],
  ])
  return { $project: Object.fromEntries(parts) }
}

/** The stages that the server applies to the change stream. */
export function buildPipeline(config: MongoConfig): object[] {
  const given = parsePipeline(config['cursor.pipeline']).map((stage): object =>
    Object(toDriver(stage)),
  )
  const { 'cursor.pipeline.order': order, 'cursor.oversize.handling.mode': oversize } = config
  return [
    ...(oversize === 'skip' ? [sizeFilter(config['cursor.oversize.skip.threshold'])] : []),
    ...(order === 'internal_first' ? [ownFilter(config)] : []),
    ...given,
    ...(order === 'user_first' ? [ownFilter(config)] : []),
    projection(oversize === 'split'),
    ...(oversize === 'split' ? [{ $changeStreamSplitLargeEvent: {} }] : []),
  ]
}
