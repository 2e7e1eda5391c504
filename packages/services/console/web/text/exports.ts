import type { Message, Payload } from '../data/api.ts'
import { fieldsOf } from './message-fields.ts'

/**
 * A line of CSV (RFC 4180). Text that a spreadsheet would run as a formula gets a leading
 * apostrophe.
 */
export function csvLine(cells: readonly (string | number | null | undefined)[]): string {
  const quoted = cells.map((cell) =>
    typeof cell === 'string'
      ? `"${cell.replace(/^[=+\-@\t\r]/, "'$&").replaceAll('"', '""')}"`
      : cell,
  )
  return `${quoted.join(',')}\r\n`
}

const isShortened = ({ key, value }: Message): boolean =>
  key?.isShortened === true || value?.isShortened === true

/** `columns` are the paths of fields. */
export function messagesAsCsv(messages: readonly Message[], columns: readonly string[]): string[] {
  const rows = messages.map((message) => {
    const { partition, offset, timestampMs, key, value, headers } = message
    const fields = columns.length > 0 ? fieldsOf(message) : undefined
    return [
      partition,
      offset,
      timestampMs,
      key?.text,
      value?.text,
      JSON.stringify(headers),
      String(isShortened(message)),
      ...columns.map((path) => fields?.get(path)),
    ]
  })
  return [
    ['partition', 'offset', 'timestampMs', 'key', 'value', 'headers', 'isShortened', ...columns],
    ...rows,
  ].map(csvLine)
}

export function messagesAsJsonLines(messages: readonly Message[]): string[] {
  return messages.map((message) => {
    const { partition, offset, timestampMs, headers } = message
    const details = JSON.stringify({
      partition,
      offset,
      timestampMs,
      headers,
      isShortened: isShortened(message) || undefined,
    })
    return `${details.slice(0, -1)},"key":${asJson(message.key)},"value":${asJson(message.value)}}\n`
  })
}

function asJson(payload: Payload | null): string {
  return payload?.isJson && !payload.isShortened
    ? payload.text.replace(/[\r\n]/g, '')
    : JSON.stringify(payload?.text ?? null)
}
