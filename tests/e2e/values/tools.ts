// Where people type and read JSON: the command line, the console and the gateway.
import type { ExportedRecord, SearchEvent } from '../../../packages/services/console/src/api/api.ts'
import { errorText, inRuns, linesOf, oneByOne } from './site.ts'
import type { Reader, Reading, Site, Writer } from './site.ts'
import { asJson, asStored, readJson } from './spellings.ts'
import { nameIn, PARTS } from './topics.ts'
import type { Part, Row, Topic } from './topics.ts'

/** A filter has at most 200 nodes. */
const CONDITIONS_PER_FILTER = 7

const writes = ({ origin }: Topic): boolean => origin === 'table'
/** JSON without a schema id is shown as it is stored. */
const givesStored = (topic: Topic): boolean => !topic.hasRegistry

const produce: Writer = {
  name: 'cli',
  writes: (topic) => writes(topic) || topic.validator !== undefined,
  write: (site, topic, rows) =>
    inRuns(site, topic, rows, (rest) => {
      const lines = rest.map((row) => `${topic.json(row, 'key')}|${topic.json(row, 'value')}\n`)
      return site.samsa(`produce ${topic.name} --key-separator |`, lines.join(''))
    }),
}

const consume: Reader = {
  name: 'cli',
  givesStored,
  async read(site, topic) {
    const out = await site.samsa(`consume ${topic.name} --from-beginning --until-end --format json`)
    return linesOf(out)
      .map((line) => JSON.parse(line))
      .map(({ key, value }) => ({ key: readJson(key), value: readJson(value) }))
  },
}

const form: Writer = {
  name: 'console',
  writes,
  async write(site, topic, rows) {
    const help = JSON.parse(
      await site.request('console', '/api/produceHelp', { topic: topic.name }),
    )
    const draft = (row: Row, part: Part) => ({
      format: help[part] ? 'schema' : 'json',
      schemaId: help[part]?.schemaId,
      text: topic.json(row, part),
    })
    return await oneByOne(rows, (row) =>
      site.request('console', '/api/produce', {
        topic: topic.name,
        key: draft(row, 'key'),
        value: draft(row, 'value'),
      }),
    )
  },
}

/**
 * A file of lines has no keys. So keys and values are imported into topics of their own, and their
 * exports are joined and imported again.
 */
const importFiles: Writer = {
  name: 'import',
  writes,
  async write(site, topic, rows) {
    const errors = new Map<Row, string>()
    const keys = await importLines(site, topic, 'key', rows, errors)
    const values = await importLines(site, topic, 'value', rows, errors)
    const records = values.map(({ valueBase64 }, at) => ({
      keyBase64: keys[at]?.valueBase64,
      valueBase64,
    }))
    await site.request('console', '/api/importRecords', { topic: topic.name, records })
    return errors
  },
}

async function importLines(
  site: Site,
  topic: Topic,
  part: Part,
  rows: readonly Row[],
  errors: Map<Row, string>,
): Promise<ExportedRecord[]> {
  const name = `import_${topic.name}_${part}`
  await site.createTopic(name)
  if (topic.hasRegistry) {
    const { schema, schemaType } = await site.registry.version(`${topic.name}-${part}`)
    await site.request('registry', `/subjects/${name}-value/versions`, { schema, schemaType })
  }
  for (;;) {
    const left = rows.filter((row) => !errors.has(row))
    const records = left.map((row) => ({
      keyBase64: null,
      valueBase64: Buffer.from(topic.json(row, part)).toString('base64'),
    }))
    try {
      await site.request('console', '/api/importRecords', { topic: name, records })
      break
    } catch (error) {
      const rejected = left[Number(/of record (\d+)/.exec(errorText(error))?.[1]) - 1]
      if (rejected === undefined) throw error
      errors.set(rejected, errorText(error))
    }
  }
  const events = await site.request('console', '/api/exportRecords', { topic: name })
  return linesOf(events).flatMap((line) => JSON.parse(line).records ?? [])
}

async function search(site: Site, topic: Topic, filter?: string): Promise<SearchEvent[]> {
  const input = { topic: topic.name, order: 'oldest', limit: 10_000, filter }
  const lines = linesOf(await site.request('console', '/api/search', input))
  const events: SearchEvent[] = lines.map((line) => JSON.parse(line))
  if (events.at(-1)?.type !== 'done') throw new Error(lines.at(-1))
  return events
}

const list: Reader = {
  name: 'console',
  givesStored,
  async read(site, topic) {
    return (await search(site, topic))
      .flatMap(({ messages }) => messages)
      .map(({ offset, key, value }) => {
        const error = key?.error ?? value?.error
        return error
          ? { offset, error }
          : { key: readJson(key?.text ?? ''), value: readJson(value?.text ?? '') }
      })
  },
}

/** A record counts as read with the value for which a filter finds it. */
const filters: Reader = {
  name: 'search',
  async read(site, topic) {
    const readings: Reading[] = []
    const groups = [...Map.groupBy(topic.written, (row) => condition(topic, row))]
    while (groups.length > 0) {
      const some = groups.splice(0, CONDITIONS_PER_FILTER)
      const wanted = new Set(some.flatMap(([, rows]) => rows))
      const events = await search(site, topic, some.map(([text]) => text).join(' || '))
      for (const { offset } of events.flatMap(({ messages }) => messages)) {
        const row = topic.written[offset]!
        const spell = wanted.has(row) ? asJson : () => 'a wrong hit'
        readings.push({
          key: topic.members(row, 'key', spell),
          value: topic.members(row, 'value', spell),
        })
      }
    }
    return readings
  },
}

function condition(topic: Topic, row: Row): string {
  const { field, text } = row
  const parts = PARTS.filter((part) => topic.has(part, field))
  const pathOf = (part: Part): string => {
    const payload = topic.format === 'connect' ? '.payload' : ''
    const after = topic.origin === 'capture' && part === 'value' ? '.after' : ''
    const name = nameIn(part, field.name)
    return `${part}${payload}${after}.${topic.origin === 'sql' ? name.toUpperCase() : name}`
  }
  const tests = parts.map((part) => {
    const path = pathOf(part)
    if (/NaN|Infinity/.test(text)) return `string(${path}).startsWith("${text.slice(0, 4)}")`
    if (field.kind === 'map') {
      if (topic.origin === 'capture') return `${path}.contains("__proto__")`
      const isList = topic.origin === 'sql' && ['avro', 'protobuf'].includes(topic.format)
      return isList ? `${path}[0].key == "__proto__"` : `${path}["__proto__"] == "a"`
    }
    const hasDigitStrings = topic.validator !== undefined || topic.name === 'json_capture'
    if (hasDigitStrings && ['long', 'decimal'].includes(field.kind))
      return `decimal(${path}) == "${text}"`
    if (topic.hasRegistry && topic.validator && field.kind === 'list')
      return `${path} == ${text.replaceAll(/-?\d+/g, '"$&"')}`
    // A time of day is a string with the digits of its unit.
    if (field.kind === 'time' && !hasCounts(topic, row)) return `${path}.startsWith("${text}")`
    return `${path} == ${literal(topic, row)}`
  })
  // In Protobuf, a list that is not set is empty too.
  if (text === '[]') tests.push(`offset == ${topic.written.indexOf(row)}`)
  // A missing field is an error, which takes far longer than this check.
  return [`has(${pathOf('value')})`, ...tests].join(' && ')
}

/** In plain JSON, SQL writes times as numbers. */
const hasCounts = (topic: Topic, { writer }: Row): boolean =>
  topic.format === 'json' && writer === 'sql'

function literal(topic: Topic, row: Row): string {
  const { field, text } = row
  const { kind } = field
  const isTime = ['date', 'time', 'millis', 'micros'].includes(kind)
  if (isTime && hasCounts(topic, row))
    return JSON.stringify(asStored(kind === 'micros' ? { ...field, kind: 'millis' } : field, text))
  if (kind === 'date') return `timestamp("${text}T00:00:00Z")`
  if (kind === 'millis' || kind === 'micros') return `timestamp("${text}")`
  if (kind === 'double') return Number(text).toExponential()
  return JSON.stringify(asJson(field, text))
}

/** Without a schema, the gateway's default is text. */
const formats = (topic: Topic): string =>
  topic.hasRegistry ? '' : 'keyFormat=json&valueFormat=json'

const post: Writer = {
  name: 'gateway',
  writes,
  write: (site, topic, rows) =>
    oneByOne(rows, (row) =>
      site.request('gateway', `/topics/${topic.name}/records?${formats(topic)}`, {
        key: readJson(topic.json(row, 'key')),
        value: readJson(topic.json(row, 'value')),
      }),
    ),
}

const eventStream: Reader = {
  name: 'gateway',
  givesStored,
  async read(site, topic) {
    const { body } = await fetch(
      `${site.platform.urls.gateway}/topics/${topic.name}/events?from=earliest&${formats(topic)}`,
    )
    const readings: Reading[] = []
    let rest = ''
    for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      const lines = (rest + text).split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines.filter((candidate) => candidate.startsWith('data: {"topic"'))) {
        const {
          key,
          value,
          keyError,
          valueError = keyError,
        } = Object(readJson(line.slice('data: '.length)))
        readings.push(valueError ? { offset: readings.length, error: valueError } : { key, value })
      }
      if (readings.length >= topic.written.length) break
    }
    return readings
  },
}

export const toolWriters = [produce, form, importFiles, post]
export const toolReaders = [consume, list, filters, eventStream]
