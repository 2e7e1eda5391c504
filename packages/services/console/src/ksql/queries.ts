// The persistent and push queries that run, with what Samsa's server adds to their descriptions.
import * as v from 'valibot'
import type { Input, KsqlQuery, Subtopology } from '../api/api.ts'
import { HIDDEN } from '../messages/masking.ts'
import type { Call } from '../operations/operation.ts'
import { masksItself, requireUnlessChecked } from './access.ts'
import { HINT, hintText } from './hints.ts'
import { execute } from './rest.ts'

const figure = v.nullish(v.number(), null)
const names = v.nullish(v.array(v.string()), [])
const DIAGNOSTICS = v.looseObject({
  deadLetterTopic: v.nullish(v.string(), null),
  hints: v.nullish(v.array(HINT), []),
})
const DESCRIPTION = v.object({
  id: v.string(),
  statementText: v.string(),
  sources: names,
  sinks: names,
  queryType: v.nullish(v.string(), null),
  state: v.nullish(v.string(), null),
  consumerGroupId: v.nullish(v.string(), null),
  topology: v.nullish(v.string(), ''),
  queryErrors: v.nullish(v.array(v.object({ errorMessage: v.string() })), []),
  author: v.nullish(v.string(), null),
  lag: figure,
  restore: v.nullish(v.object({ percent: v.number() }), null),
  rebuild: v.nullish(v.object({ percent: v.number() }), null),
  offsets: v.nullish(v.array(v.object({ topic: v.string(), lag: figure })), []),
  diagnostics: v.nullish(DIAGNOSTICS, {}),
})
const ALL = v.tuple([v.object({ queryDescriptions: v.array(DESCRIPTION) })])
const ONE = v.tuple([v.object({ queryDescription: DESCRIPTION })])

export async function describeQueries(
  call: Call,
  { id }: Input<'ksqlQueries'>,
): Promise<KsqlQuery[]> {
  await requireUnlessChecked(call, 'DESCRIBE')
  const descriptions =
    id === undefined
      ? (await execute(call, 'LIST QUERIES EXTENDED;', ALL))[0].queryDescriptions
      : [(await execute(call, `EXPLAIN \`${id.replaceAll('`', '``')}\`;`, ONE))[0].queryDescription]
  return descriptions.map((description) => toQuery(description, masksItself(call)))
}

/** Errors and hints can quote a record. */
function toQuery(description: v.InferOutput<typeof DESCRIPTION>, hidesQuotes: boolean): KsqlQuery {
  const { id, state, sources, sinks, author, lag, offsets, queryErrors } = description
  const { deadLetterTopic, hints, ...counts } = description.diagnostics
  const errors = queryErrors.map(({ errorMessage }) => errorMessage)
  return {
    id,
    type: description.queryType,
    state,
    statement: description.statementText,
    sources,
    sinks,
    author,
    group: description.consumerGroupId,
    lag,
    restored: description.restore && description.restore.percent / 100,
    rebuilt: description.rebuild && description.rebuild.percent / 100,
    partitions: offsets,
    counts: Object.fromEntries(
      Object.entries(counts).flatMap(([name, count]) =>
        typeof count === 'number' ? [[name, count]] : [],
      ),
    ),
    deadLetterTopic,
    hints: hints.map((hint) => hintText(hint, hidesQuotes)),
    errors: hidesQuotes ? errors.map(() => HIDDEN) : errors,
    subtopologies: parseTopology(description.topology, description.consumerGroupId),
  }
}

const NODE = /^(Source|Processor|Sink): (\S+) \((topics?|stores|[^:]*): \[?(.*?)\]?\)$/
/** The text has these topics without the id of the application in front. */
const INTERNAL_TOPIC = /-(repartition|subscription-(registration|response)-topic)$/
const KINDS = { Source: 'source', Processor: 'processor', Sink: 'sink' } as const

/** Reads what `Topology.describe()` of Kafka Streams prints. */
function parseTopology(text: string, group: string | null): Subtopology[] {
  const inFull = (topic: string): string =>
    group !== null && INTERNAL_TOPIC.test(topic) ? `${group}-${topic}` : topic
  const subtopologies: Subtopology[] = []
  const list = (items: string): string[] =>
    items.split(', ').filter((item) => !/^(none)?$/.test(item))
  for (const line of text.split('\n').map((indented) => indented.trim())) {
    const id = /^Sub-topology: (\d+)/.exec(line)?.[1]
    if (id !== undefined)
      subtopologies.push({ id, isGlobal: line.includes('global store'), nodes: [], tasks: [] })
    const nodes = subtopologies.at(-1)?.nodes ?? []
    const [, kind, name = '', label = '', items = ''] = NODE.exec(line) ?? []
    if (kind !== undefined)
      nodes.push({
        name,
        kind: KINDS[kind as keyof typeof KINDS],
        topics: label.startsWith('topic') ? list(items).map(inFull) : [],
        stores: label === 'stores' ? list(items) : [],
        successors: [],
      })
    const node = nodes.at(-1)
    if (node && line.startsWith('--> ')) node.successors = list(line.slice(4))
  }
  return subtopologies
}
