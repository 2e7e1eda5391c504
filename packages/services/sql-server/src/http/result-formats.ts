// The forms in which ksqlDB's API sends the rows of a query.
import type { HttpRequest } from '@samsa/http'
import { printField, printJsonValue, printType } from '@samsa/streaming-sql'
import type { Row } from '@samsa/streaming-sql'
import { describeError } from '../errors.ts'
import { CLOSED } from '../transient/open-queries.ts'
import type { Entry, QueryResult } from '../transient/result.ts'

export const MEDIA_TYPES = {
  /** A JSON list of `header`, `row`, `finalMessage` and `errorMessage`. */
  objects: 'application/vnd.ksql.v1+json',
  /** A header, and then a list of values, each on its own line. */
  lines: 'application/vnd.ksqlapi.delimited.v1',
  /** The same as one JSON list. */
  list: 'application/json',
} as const

export type ResultFormat = keyof typeof MEDIA_TYPES

/** The first of the formats that the Accept header names, if any. */
export function acceptedFormat(accept = ''): ResultFormat | undefined {
  const types = accept.split(',').map((entry) => entry.split(';')[0]?.trim().toLowerCase())
  const formats = Object.keys(MEDIA_TYPES) as ResultFormat[]
  return types.flatMap((type) => formats.filter((format) => MEDIA_TYPES[format] === type))[0]
}

/** Returns a function that prints a row as a JSON list with all digits. */
function rowPrinter({ columns }: QueryResult): (row: Row) => string {
  const printers = columns.map(({ type }) => printJsonValue(type))
  return (row) => `[${printers.map((print, index) => print(row[index] ?? null)).join(',')}]`
}

/** Returns a function that prints an entry of the format `objects`. */
export function objectPrinter(result: QueryResult): (entry: Entry) => string {
  const printRow = rowPrinter(result)
  return (entry) =>
    'row' in entry
      ? `{"row":{"columns":${printRow(entry.row)}${entry.isTombstone ? ',"tombstone":true' : ''}}}`
      : JSON.stringify(entry)
}

/** The JSON texts of a result, in batches. An error is its last text. */
export async function* printResult(
  result: QueryResult,
  format: ResultFormat,
): AsyncGenerator<{ texts: string[]; isLast?: boolean }> {
  const { query, columns, batches } = result
  const printRow = rowPrinter(result)
  const printPlain = (entry: Entry): string | [] => {
    if ('hint' in entry) return JSON.stringify(entry)
    if (!('row' in entry)) return []
    return entry.isTombstone ? `{"tombstone":${printRow(entry.row)}}` : printRow(entry.row)
  }
  const print = format === 'objects' ? objectPrinter(result) : printPlain
  const schema = columns.map((column) => `${printField(column)}${column.isKey ? ' KEY' : ''}`)
  const header =
    format === 'objects'
      ? { header: { queryId: query.id, schema: schema.join(', ') } }
      : {
          queryId: query.kind === 'PUSH' ? query.id : null,
          columnNames: columns.map(({ name }) => name),
          columnTypes: columns.map(({ type }) => printType(type)),
        }
  yield { texts: [JSON.stringify(header)] }
  try {
    for await (const batch of batches)
      yield { texts: batch.flatMap(print), isLast: batch.some((entry) => 'finalMessage' in entry) }
  } catch (thrown) {
    const error: unknown = query.signal.reason ?? thrown
    // A pull query that ends early must not look complete.
    if (error === CLOSED && query.kind === 'PUSH')
      return yield { texts: [print({ finalMessage: 'Query Completed' })].flat(), isLast: true }
    const fields = describeError(error)
    const text = JSON.stringify(format === 'objects' ? { errorMessage: fields } : fields)
    yield { texts: [text], isLast: true }
  }
}

/**
 * Joins JSON texts into the body of a response. With `endsLines`, each text is sent with the end of
 * its line, for clients that read a list line by line. The last batch must then say that it is.
 */
export async function* frame(
  batches: AsyncIterable<{ texts: readonly string[]; isLast?: boolean }>,
  format: ResultFormat,
  endsLines = false,
): AsyncGenerator<string> {
  const separator = format === 'objects' ? ',\n' : ','
  let before = '['
  for await (const { texts, isLast } of batches) {
    if (texts.length === 0) continue
    if (format === 'lines') yield `${texts.join('\n')}\n`
    else yield `${before}${texts.join(separator)}${endsLines && !isLast ? separator : ''}`
    before = endsLines ? '' : separator
  }
  if (format !== 'lines') yield before === '[' ? '[]' : ']'
}

/** Some clients of HTTP/2 parse each frame as one line. */
export async function* inFrames({ incoming }: HttpRequest, chunks: AsyncIterable<string>) {
  if (incoming.httpVersionMajor !== 2) return yield* chunks
  for await (const chunk of chunks) yield* chunk.split(/(?<=\n)/)
}
