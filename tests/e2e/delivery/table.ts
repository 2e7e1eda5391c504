// What each way to produce and to consume promises, however its program ends.
// docs/develop/delivery.md shows these tables and defines their words.

export const COLUMNS = [
  'normal end',
  'break',
  'throw',
  'close at once',
  'SIGTERM',
  'kill -9',
  'rebalance',
  'backlog',
] as const
export type Column = (typeof COLUMNS)[number]

/** Which records are in the topic. */
export type Written = 'all' | 'resolved' | 'some' | 'none'
/** Which finished records may be delivered again. No cell may lose one. */
export type Repeated = 'none' | 'record' | 'batch' | 'uncommitted'

/** Why a cell has no meaning. */
const NO_LOOP = '(no loop)'
const NO_GROUP = '(no group)'

type Row<Promised> = readonly (Promised | typeof NO_LOOP | typeof NO_GROUP)[] & {
  readonly length: (typeof COLUMNS)['length']
}

// oxfmt-ignore
export const PRODUCING = {
  //                                 normal end break    throw   close at once SIGTERM     kill -9     rebalance backlog
  'send, acks=0':                   ['all',     NO_LOOP, 'all',  'all',        'all',      'resolved', NO_GROUP, 'all'],
  'send, acks=1':                   ['all',     NO_LOOP, 'all',  'all',        'all',      'resolved', NO_GROUP, 'all'],
  'send, acks=all':                 ['all',     NO_LOOP, 'all',  'all',        'all',      'resolved', NO_GROUP, 'all'],
  'transaction':                    ['all',     NO_LOOP, 'none', 'all',        'all',      'none',     NO_GROUP, 'all'],
  'template':                       ['all',     NO_LOOP, 'all',  'all',        'all',      'resolved', NO_GROUP, 'all'],
  'template, transaction':          ['all',     NO_LOOP, 'none', 'all',        'all',      'none',     NO_GROUP, 'all'],
  '@samsa/kafkajs, acks=0':         ['all',     NO_LOOP, 'all',  'all',        'all',      'resolved', NO_GROUP, 'all'],
  'kafkajs 2.2.4, acks=0':          ['all',     NO_LOOP, 'all',  'resolved',   'resolved', 'resolved', NO_GROUP, 'all'],
  '@samsa/kafkajs, acks=all':       ['all',     NO_LOOP, 'all',  'all',        'all',      'resolved', NO_GROUP, 'all'],
  'kafkajs 2.2.4, acks=all':        ['all',     NO_LOOP, 'all',  'resolved',   'resolved', 'resolved', NO_GROUP, 'all'],
  'Nest emit, acks=0':              ['all',     NO_LOOP, 'all',  'all',        'all',      'resolved', NO_GROUP, 'all'],
  'gateway':                        ['all',     NO_LOOP, 'all',  'resolved',   'resolved', 'resolved', NO_GROUP, 'all'],
  'samsa produce, acks=0':          ['all',     NO_LOOP, 'all',  'all',        'all',      'some',     NO_GROUP, 'all'],
  'kafka-console-producer, acks=0': ['all',     NO_LOOP, 'all',  'all',        'all',      'some',     NO_GROUP, 'all'],
} as const satisfies Record<string, Row<Written>>

// oxfmt-ignore
export const CONSUMING = {
  //                               normal end break     throw          close at once SIGTERM  kill -9        rebalance backlog
  'poll':                         ['none',    'batch',  'batch',       'batch',      'batch', 'uncommitted', 'none',   'none'],
  'records loop':                 ['none',    'record', 'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'records loop, KIP-848':        ['none',    'record', 'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'batches loop':                 ['none',    'batch',  'batch',       'batch',      'batch', 'uncommitted', 'none',   'none'],
  'run, eachRecord':              ['none',    'none',   'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'run, eachBatch':               ['none',    'none',   'batch',       'none',       'none',  'uncommitted', 'none',   'none'],
  'share consumer, poll':         ['none',    'batch',  'batch',       'batch',      'batch', 'uncommitted', 'none',   'none'],
  'share consumer, loop':         ['none',    'record', 'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'share consumer, run':          ['none',    'none',   'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  '@samsa/kafkajs, eachMessage':  ['none',    NO_LOOP,  'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'kafkajs 2.2.4, eachMessage':   ['none',    NO_LOOP,  'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  '@samsa/kafkajs, eachBatch':    ['none',    'none',   'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'kafkajs 2.2.4, eachBatch':     ['none',    'none',   'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'listener':                     ['none',    NO_LOOP,  'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'Nest listener':                ['none',    NO_LOOP,  'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'Nest transport':               ['none',    NO_LOOP,  'none',        'none',       'none',  'uncommitted', 'none',   'none'],
  'Streams':                      ['none',    NO_LOOP,  'uncommitted', 'none',       'none',  'uncommitted', 'none',   'none'],
  'Streams, exactly once':        ['none',    NO_LOOP,  'none',        'none',       'none',  'none',        'none',   'none'],
  'samsa consume':                ['none',    'none',   'batch',       'none',       'none',  'uncommitted', 'none',   'none'],
  'kafka-console-consumer':       ['none',    'none',   'batch',       'none',       'none',  'uncommitted', 'none',   'none'],
  'kafka-console-share-consumer': ['none',    'none',   'batch',       'none',       'none',  'uncommitted', 'none',   'none'],
} as const satisfies Record<string, Row<Repeated>>

export type ProducerName = keyof typeof PRODUCING
export type ConsumerName = keyof typeof CONSUMING

export interface Cell<Name, Promised> {
  readonly name: Name
  readonly column: Column
  readonly promised: Promised
  /** The name of the cell's own topic, group and transactional id. */
  readonly topic: string
}

/** The cells of a column that have a meaning. */
export function cellsIn<Name extends string, Promised>(
  table: Record<Name, Row<Promised>>,
  column: Column,
): Cell<Name, Promised>[] {
  return (Object.keys(table) as Name[]).flatMap((name) => {
    const promised = table[name][COLUMNS.indexOf(column)]
    if (promised === NO_LOOP || promised === NO_GROUP) return []
    return [
      {
        name,
        column,
        promised: promised as Promised,
        topic: `${column} ${name}`.replaceAll(/\W+/g, '-'),
      },
    ]
  })
}

export function isShared({ name }: { readonly name: string }): boolean {
  return name.includes('share')
}

/** Whether a record is finished only when its result is in a topic. */
export function hasOutput({ name }: { readonly name: string }): boolean {
  return name.startsWith('Streams')
}

export function toMarkdown(
  columns: readonly string[],
  table: Record<string, readonly string[]>,
): string {
  const rows = Object.entries(table).map(([name, cells]) => `| ${name} | ${cells.join(' | ')} |\n`)
  return `| | ${columns.join(' | ')} |\n|---|${'---|'.repeat(columns.length)}\n${rows.join('')}`
}
