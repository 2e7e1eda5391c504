import { partitionForKey } from '@samsa/client'
import { StreamsBuilder, TimestampExtractors } from '@samsa/streams'
import type { Serde, Topology } from '@samsa/streams'
import { asError, present } from '@samsa/stdx'
import type { Source } from '../catalog/source.ts'
import { eventProcessor, hasChangeEvents, TruncationError } from '../change-events/event-rows.ts'
import { TRUNCATION } from '../change-events/event-serde.ts'
import { rowSerde, writesNull } from '../formats/row-serde.ts'
import { listSteps, PLAN_VERSION, storesComputedRows } from '../plan/plan.ts'
import type { FilterStep, ProjectStep, QueryPlan, ReadStep } from '../plan/plan.ts'
import type { RekeyStep, RepartitionStep, Step } from '../plan/plan.ts'
import { listColumns } from '../plan/scope.ts'
import { hasUnstableOldRows } from '../plan/volatility.ts'
import { SqlError } from '../sql-error.ts'
import type { Expression } from '../syntax/expression.ts'
import { withTimeLimit } from '../time-limit.ts'
import { NULL } from '../types/sql-type.ts'
import type { Row } from '../types/value.ts'
import { aggregate } from './aggregates.ts'
import { changesOf, widened, widenedTable } from './flow.ts'
import type { Flow, Stream, Table } from './flow.ts'
import { gather, notingHomes, readsInPlace } from './grown-sources.ts'
import { join, needsHistory } from './joins.ts'
import { writeInOrder } from './ordered-output.ts'
import { explosion, predicate, projection, rowFunction } from './row-functions.ts'
import { NULL_KEY, NULL_VALUE } from './runtime.ts'
import type { QueryRuntime } from './runtime.ts'
import { internalSerdes, isWindowed, keyHash, keyRow, otherHash } from './shape.ts'
import { shapeOf, withWindow } from './shape.ts'
import type { Key, Shape } from './shape.ts'
import { rowBuilder, sourceReader, timeReader } from './sources.ts'
import type { InputRecord } from './sources.ts'

const NULL_LITERAL: Expression = { kind: 'literal', type: 'NULL', text: 'null' }
const ONLY_STREAMS = 'The planner gives this step a stream'

/** Returns the topology that runs a plan. Throws a SqlError if a function of it no longer exists. */
export function buildTopology(plan: QueryPlan, runtime: QueryRuntime): Topology {
  return withTimeLimit((given) => build(given, runtime), plan)
}

function build(plan: QueryPlan, runtime: QueryRuntime): Topology {
  const version: number = plan.version
  if (version !== PLAN_VERSION)
    throw new SqlError(`This release runs plans of version ${PLAN_VERSION}, not ${version}.`, {
      suggestion: 'Upgrade this server.',
    })
  const builder = new TopologyBuilder(plan, runtime)
  const flow = builder.add(plan.step)
  const { onRow } = runtime
  if (plan.sink !== undefined) write(changesOf(flow, 'changes'), plan.sink, runtime, plan)
  else if (onRow !== undefined) {
    const process = ({ key, value, timestamp }: InputRecord): void => {
      const window = key && isWindowed(key) && { start: key.start, end: key.end }
      onRow({ key: key && keyRow(key), value, timestamp, ...(window && { window }) })
    }
    changesOf(flow, 'changes').process(() => ({ process }), { name: 'results' })
  }
  const topology = builder.streams.build()
  for (const [processor, store] of builder.laterStores)
    topology.connectProcessorAndStateStores(processor, store)
  return topology
}

class TopologyBuilder {
  readonly streams = new StreamsBuilder()
  /** By processor: a store of a later step, which the DSL cannot give it. */
  readonly laterStores = new Map<string, string>()
  readonly #runtime: QueryRuntime
  readonly #steps: readonly Step[]
  readonly #readsInPlace: readonly ReadStep[]
  /** By topic. A topology reads a topic once, also if a join has it on both sides. */
  readonly #inputs = new Map<string, Stream>()

  constructor({ step }: QueryPlan, runtime: QueryRuntime) {
    this.#steps = listSteps(step)
    this.#readsInPlace = readsInPlace({ step })
    this.#runtime = runtime
  }

  add(step: Step): Flow {
    const runtime = this.#runtime
    if (step.kind === 'read') return this.#read(step)
    if (step.kind === 'join') return join(step, this.add(step.left), this.add(step.right), runtime)
    const input = this.add(step.input)
    const { stream, table } = input
    const named = { name: this.#nameOf(step) }
    switch (step.kind) {
      case 'filter': {
        if (table) return { table: this.#filterTable(step, table) }
        const passes = predicate(step, runtime)
        const matches = (_key: unknown, row: Row | null): boolean => {
          if (row === null) runtime.report(NULL_VALUE)
          return row !== null && passes(row)
        }
        return { stream: stream.filter(matches, named) }
      }
      case 'project': {
        if (table) return { table: this.#projectTable(step, table) }
        const project = projection(step, runtime)
        return { stream: stream.mapValues((row) => row && project(row), named) }
      }
      case 'explode': {
        const explode = explosion(step, runtime)
        const rows = present(stream, ONLY_STREAMS).processValues<Row>(
          (context) => ({
            process(record) {
              if (record.value)
                explode(record.value, (value) => context.forward({ ...record, value }))
            },
          }),
          named,
        )
        return { stream: widened(rows) }
      }
      case 'rekey':
        return {
          stream: widened(
            changesOf(input, `${named.name}-changes`).selectKey(this.#keyFunction(step), named),
          ),
        }
      case 'repartition':
        return this.#repartition(step, input)
      case 'aggregate':
        return { table: aggregate(step, input, runtime, this.#isCached(step)) }
    }
  }

  #filterTable(step: FilterStep, table: Table): Table {
    const passes = predicate(step, this.#runtime)
    const named = { name: this.#nameOf(step) }
    // A filter tests the old row to see whether it needs a tombstone, and would miss one.
    if (hasUnstableOldRows(step, this.#runtime.functions))
      return widenedTable(table.mapValues((row) => (passes(row) ? row : null), named))
    return table.filter((_key, row) => passes(row), this.#storeOptions(step) ?? named)
  }

  #projectTable(step: ProjectStep, table: Table): Table {
    const project = projection(step, this.#runtime)
    const stored = this.#storeOptions(step)
    if (stored === undefined) return table.mapValues(project, { name: this.#nameOf(step) })
    return table.mapValues(project, stored)
  }

  #storeOptions(step: FilterStep | ProjectStep) {
    if (step.store === undefined) return undefined
    const serdes = internalSerdes(shapeOf(step, this.#runtime.functions))
    return { name: this.#nameOf(step), store: step.store, caching: this.#isCached(step), ...serdes }
  }

  /**
   * A join of tables looks a change up in the other table, and would see what that table's cache has
   * not forwarded yet. If a row were deleted in both, neither would find a partner to delete. And
   * a table that moves to its join must take all versions of its rows along. A store of computed
   * rows must not lag behind its input either: without watermarks, a stream would miss rows.
   */
  #isCached(step: Step): boolean {
    const needsAll = (later: Step): boolean =>
      ['join', 'repartition'].includes(later.kind) &&
      shapeOf(later, this.#runtime.functions).isTable
    const hasHistory = (later: Step): boolean =>
      later.kind === 'join' && needsHistory(later, this.#runtime)
    const users = this.#steps.filter((later) => listSteps(later).includes(step))
    const isCopy = (later: Step): boolean => later !== step && storesComputedRows(later)
    return !users.some((later) => needsAll(later) || hasHistory(later) || isCopy(later))
  }

  /** Steps without state are numbered. Only those of reads, which stay, are in names of topics. */
  #nameOf(step: Step): string {
    return `${step.kind}-${this.#steps.filter(({ kind }) => kind === step.kind).indexOf(step) + 1}`
  }

  #read(step: ReadStep): Flow {
    const { source, store, extras } = step
    const runtime = this.#runtime
    const name = this.#nameOf(step)
    const isTable = source.kind === 'TABLE'
    const buildRow = rowBuilder(step)
    const records = this.#input(step)
    if (!isTable && extras.length === 0) return { stream: this.#placed(step, records) }
    const rows = records.processValues<Row | null>(
      (context) => {
        const place = () => context.recordMetadata()
        return {
          process(record) {
            const { key, value } = record
            if (value === TRUNCATION) {
              const partitions = runtime.partitionCounts?.get(source.topic) ?? 1
              if (partitions > 1) throw new TruncationError(source)
              return context.forward({ ...record, value: null })
            }
            if (isTable && key === null) return runtime.report(NULL_KEY)
            context.forward({ ...record, value: value && buildRow(record, value, place) })
          },
        }
      },
      { name: `${name}-columns` },
    )
    const stream = this.#placed(step, rows)
    if (!isTable) return { stream }
    const serdes = internalSerdes(shapeOf(step, runtime.functions))
    const stored = { name: `${name}-table`, store, caching: this.#isCached(step), ...serdes }
    return { table: widenedTable(this.#applyEvents(step, stream).toTable(stored)) }
  }

  #applyEvents(step: ReadStep, records: Stream): Stream {
    if (!hasChangeEvents(step.source) || step.store === undefined) return records
    const name = `${this.#nameOf(step)}-events`
    this.laterStores.set(name, step.store)
    return records.process(eventProcessor(step, this.#runtime), { name, keepsPartitions: true })
  }

  /** Returns the rows that the query processes, each in the partition that has its state. */
  #placed(step: ReadStep, all: Stream): Stream {
    const { functions, grownSources, isDraining } = this.#runtime
    const name = this.#nameOf(step)
    const isSkipped = isDraining === true && step.source.kind === 'STREAM'
    const rows = isSkipped ? all.filter(() => false, { name: `${name}-skipped` }) : all
    const grown = this.#readsInPlace.includes(step) && grownSources?.get(step.source.topic)
    return grown ? gather(rows, name, shapeOf(step, functions), grown) : rows
  }

  #input(step: ReadStep): Stream {
    const { source, isFromBeginning } = step
    const used = this.#steps.flatMap((other) =>
      other.kind === 'read' && other.source.topic === source.topic ? other.used : [],
    )
    const reader = sourceReader(source, this.#runtime, used)
    const grown = this.#runtime.grownSources?.get(source.topic)
    const stream =
      this.#inputs.get(source.topic) ??
      this.streams.stream<Key | null, Row | null>(source.topic, {
        name: this.#nameOf(step),
        timestampExtractor: TimestampExtractors.handleInvalidTimestamp,
        ...reader,
        ...(grown && { key: notingHomes(reader.key, source, grown) }),
        ...(isFromBeginning && { offsetReset: 'earliest' }),
      })
    this.#inputs.set(source.topic, stream)
    return stream
  }

  /** A key of one column is null if that is NULL. */
  #keyFunction({ input, keys, oldKeys }: RekeyStep) {
    const { columns, keyTypes } = shapeOf(input, this.#runtime.functions)
    const fromRow = rowFunction(keys, columns, this.#runtime)
    const keyColumns =
      oldKeys?.map((name, index) => ({ name, type: keyTypes[index] ?? NULL })) ?? []
    const isKnown = (key: Expression): boolean =>
      listColumns(key).every((name) => oldKeys?.includes(name))
    const known = keys.map((key) => (isKnown(key) ? key : NULL_LITERAL))
    const fromKey = rowFunction(known, keyColumns, this.#runtime)
    const noKey = keyTypes.map(() => null)
    return (oldKey: Key | null, row: Row | null): Row | null => {
      const key = row === null ? fromKey(oldKey === null ? noKey : keyRow(oldKey)) : fromRow(row)
      return key.length > 1 || (key[0] ?? null) !== null ? key : null
    }
  }

  #repartition(step: RepartitionStep, input: Flow): Flow {
    const { name, partitions: numberOfPartitions } = step
    const shape = shapeOf(step, this.#runtime.functions)
    const serdes = internalSerdes(shape)
    const hash = otherHash(shape)
    const move = (records: Stream): Stream =>
      records.repartition({
        name,
        numberOfPartitions,
        partitioner: hash && ((topic, key, _row, count) => hash(topic, key, count)),
        ...serdes,
      })
    const changes = changesOf(input, `${name}-changes`)
    const stream = step.movesOnlyMisplaced
      ? byPlace(changes, step, shape, 'placed').merge(
          move(byPlace(changes, step, shape, 'misplaced')),
          { name: `${name}-merged` },
        )
      : move(changes)
    if (!shape.isTable) return { stream }
    const stored = { name: `${name}-table`, store: name, caching: this.#isCached(step), ...serdes }
    return { table: widenedTable(stream.toTable(stored)) }
  }
}

/** Returns the records that are in the partition of their key, or the others. */
function byPlace(
  records: Stream,
  { name, partitions }: RepartitionStep,
  shape: Shape,
  wanted: 'placed' | 'misplaced',
): Stream {
  const hash = keyHash(shape)
  return records.processValues<Row | null>(
    (context) => {
      const own = Number(context.taskId.split('_')[1])
      return {
        process(record) {
          const isPlaced = (hash(name, record.key, partitions) ?? own) === own
          if (isPlaced === (wanted === 'placed')) context.forward(record)
        },
      }
    },
    { name: `${name}-${wanted}` },
  )
}

function write(results: Stream, sink: Source, runtime: QueryRuntime, plan: QueryPlan): void {
  const { registry, stagingTopic } = runtime
  const { keys, values, keyFormat, valueFormat, timestamp } = sink
  const keyTime = timestamp && timeReader(timestamp, keys)
  const valueTime = timestamp && timeReader(timestamp, values)
  const timeOf = (record: InputRecord): number => {
    try {
      if (keyTime && record.key) return keyTime(keyRow(record.key))
      return valueTime && record.value ? valueTime(record.value) : record.timestamp
    } catch (error) {
      runtime.report({ kind: 'expression', error: asError(error) })
      return -1
    }
  }
  const records = results.process<Key | null, Row | null>(
    (context) => ({
      process(record) {
        const timeMs = timeOf(record)
        if (timeMs < 0) return
        const { key, value, headers } = record
        const hasKey =
          key !== null && keys.length > 0 && (isWindowed(key) || !writesNull(keyFormat, key))
        context.forward({
          key: hasKey ? key : null,
          value: value === null || writesNull(valueFormat, value) ? null : value,
          timestamp: timeMs,
          headers: runtime.maskHeaders?.(headers) ?? headers,
        })
      },
    }),
    { name: 'records' },
  )
  const keySerde = rowSerde(keyFormat, keys, { part: 'key', registry })
  const valueSerde = rowSerde(valueFormat, values, { part: 'value', registry })
  const forSink = (serde: Serde<Row>): Serde<Row> =>
    stagingTopic === undefined ? serde : withSubjectOf(sink.topic, serde)
  const placeKey = (topic: string, key: Key | null, _row: unknown, count: number) => {
    const bytes = key && keySerde.serialize(keyRow(key), { topic, isKey: true, headers: [] })
    return bytes === null ? undefined : partitionForKey(bytes, count, plan.sinkPartitioner)
  }
  const writing = {
    name: 'write',
    key: withWindow(forSink(keySerde), sink.window),
    value: forSink(valueSerde),
    partitioner: plan.sinkPartitioner && placeKey,
  }
  writeInOrder(records, stagingTopic ?? sink.topic, writing, plan.output)
}

function withSubjectOf(topic: string, serde: Serde<Row>): Serde<Row> {
  if (serde.prepareTopic === undefined) return serde
  return {
    ...serde,
    prepareTopic: async (_topic, isKey) => await serde.prepareTopic?.(topic, isKey),
    serialize: (row, context) => serde.serialize(row, { ...context, topic }),
  }
}
