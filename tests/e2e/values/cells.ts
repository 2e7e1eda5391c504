// Runs the writers and readers of a topic, and compares what comes out with the table.
import { errorText } from './site.ts'
import type { Reader, Reading, Site, Writer } from './site.ts'
import { asStored, canonical, member, textOf } from './spellings.ts'
import type { Field } from './table.ts'
import { googleType, nameIn, PARTS, unwrap } from './topics.ts'
import type { Part, Row, Topic } from './topics.ts'

/** A value on its way from a writer to a reader. Without `error` and `changed`, it has arrived. */
export interface Cell {
  readonly topic: Topic
  readonly row: Row
  /** `none` for what the writer does. */
  readonly reader: string
  readonly error?: string | undefined
  /** What has arrived instead. */
  readonly changed?: string | undefined
}

export async function writeCells(site: Site, topic: Topic, writer: Writer): Promise<Cell[]> {
  const rows = topic.newRows(writer.name).filter((row) => writer.takes?.(row, topic) ?? true)
  const errors = await writer
    .write(site, topic, rows)
    .catch((error) => new Map(rows.map((row) => [row, errorText(error)])))
  topic.written.push(...rows.filter((row) => !errors.has(row)))
  const size = await site.size(topic.name)
  if (size !== topic.written.length)
    throw new Error(
      `${topic.name} has ${size} records after ${writer.name}, not ${topic.written.length}: ${[...errors.values()].at(-1)}`,
    )
  return rows.map((row) => ({
    topic,
    row,
    reader: 'none',
    error: errors.get(row),
    changed: isMisfit(row) && !errors.has(row) ? 'a record' : undefined,
  }))
}

const isMisfit = ({ field, text }: Row): boolean => !field.values.includes(text)

export async function readCells(site: Site, topic: Topic, reader: Reader): Promise<Cell[]> {
  const readings = await reader
    .read(site, topic)
    .catch((error): Reading[] =>
      topic.written.map((_row, offset) => ({ offset, error: errorText(error) })),
    )
  const errors = new Map<Row | undefined, string>()
  const byId = { key: new Map<number, unknown>(), value: new Map<number, unknown>() }
  for (const reading of readings) {
    if ('error' in reading) errors.set(topic.written[reading.offset], reading.error)
    else
      for (const part of PARTS) {
        const data = unwrap(reading[part])
        byId[part].set(Number(member(data, nameIn(part, 'id'))), data)
      }
  }
  return topic.written
    .filter((row) => !isMisfit(row))
    .flatMap((row) =>
      PARTS.map((part) => {
        const cell = { topic, row, reader: reader.name }
        const data = byId[part].get(row.id)
        if (data !== undefined) return { ...cell, changed: findChange(cell, part, data, reader) }
        return errors.has(row)
          ? { ...cell, error: errors.get(row) }
          : { ...cell, changed: 'nothing' }
      }),
    )
}

function findChange(
  { topic, row }: Cell,
  part: Part,
  data: unknown,
  reader: Reader,
): string | undefined {
  // In plain JSON, nothing says that a number of SQL is a time.
  const mayBeStored = reader.givesStored?.(topic, part) ?? topic.format === 'json'
  const [, ...fields] = topic.fields(part)
  for (const field of fields) {
    const value = member(data, field.name) ?? null
    if (field.name !== nameIn(part, row.field.name)) {
      if (part === 'value' && !isNull(topic, value))
        return `${textOf(value)} for null in ${field.name}`
    } else if (value === null) return 'null'
    else if (
      canonical(field, value) !== row.text &&
      !(
        mayBeStored &&
        storedForms(topic, row).includes(
          textOf(value).replaceAll(/SCALE|VALUE/g, (name) => name.toLowerCase()),
        )
      )
    )
      return canonical(field, value)
  }
  return undefined
}

/** Protobuf has no null for lists and maps, and as SQL writes it by default none for scalars. */
function isNull({ format, origin }: Topic, value: unknown): boolean {
  if (value === null || format !== 'protobuf') return value === null
  return (origin === 'sql' ? /^(\[\]|\{\}|0|0\.0|false|\\x|)$/ : /^(\[\]|\{\})$/).test(
    textOf(value),
  )
}

function storedForms(topic: Topic, { field, text }: Row): string[] {
  // The timestamps of SQL and of Connect have milliseconds.
  const isInMs =
    field.kind === 'micros' && (topic.origin === 'sql' || topic.name === 'protobuf_table')
  const unit: Field = isInMs ? { ...field, kind: 'millis' } : field
  return [asStored(unit, text), googleType(field, text)].map(textOf)
}
