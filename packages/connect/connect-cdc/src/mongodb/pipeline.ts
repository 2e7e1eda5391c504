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

/** The collections that the include list names in full. */
function namedCollections(config: MongoConfig): { db: string; coll: string }[] {
  return config['collection.include.list'].split(',').flatMap((entry) => {
    const [, db, coll] = /^([\w-]+)\\?\.([\w-]+)$/.exec(entry.trim()) ?? []
    return db && coll ? [{ db, coll }] : []
  })
}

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
  const named = namedCollections(config)
  const captured = {
    operationType: { $in: [...Object.keys(OPERATIONS), ...REMOVALS] },
    $or: [
      // The server tries this first. The expressions would add half to its work for each event.
      ...(named.length > 0 ? [{ ns: { $in: named } }] : []),
      { $expr: { $and: conditions } },
      { 'ns.db': signals.namespace, 'ns.coll': signals.name },
    ],
  }
  // A rename may have a captured collection as its target.
  return { $match: { $or: [captured, { operationType: { $in: ['invalidate', 'rename'] } }] } }
}

function sizeFilter(maxBytes: number): object {
  const fits = (field: string) => ({ $lte: [{ $bsonSize: field }, maxBytes] })
  return { $match: { $expr: { $and: [fits('$fullDocument'), fits('$fullDocumentBeforeChange')] } } }
}

/**
 * The parts between which the server may split a large event. Each fragment gets an `_id` of its
 * own, so `head` keeps that of the whole event.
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

function splitStages(): object[] {
  const parts = Object.entries(EVENT_PARTS).map(([part, fields]) => [
    part,
    Object.fromEntries(fields.map((field) => [field, `$${field}`])),
  ])
  return [{ $project: Object.fromEntries(parts) }, { $changeStreamSplitLargeEvent: {} }]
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
    ...(oversize === 'split' ? splitStages() : []),
  ]
}
