// The text forms of PostgreSQL's rows and compound values.
import { inJavaOrder, javaHashCode } from '@samsa/stdx'
import type { Row } from '../table.ts'
import { parseMicros } from '../types/time-text.ts'

const controls: Readonly<Record<string, string>> = {
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
}

/** A line of `COPY … TO STDOUT`. */
export function parseCopyLine(bytes: Buffer): Row {
  const line = bytes.toString('utf8', 0, bytes.length - 1)
  const cells = line.split('\t')
  if (!line.includes('\\')) return cells
  return cells.map((cell) =>
    cell === '\\N'
      ? null
      : cell.replaceAll(/\\(.)/g, (_escape, letter: string) => controls[letter] ?? letter),
  )
}

/** The quoted and unquoted items between `separators`. An unquoted NULL is null. */
function splitItems(text: string, separators: string): (string | null)[] {
  const items = []
  for (let at = 0; at < text.length; at++) {
    const start = at
    if (text[at] === '"') {
      for (at++; at < text.length && text[at] !== '"'; at++) if (text[at] === '\\') at++
      items.push(text.slice(start + 1, at).replaceAll(/\\(.)/gs, '$1'))
      continue
    }
    while (at < text.length && !separators.includes(text.charAt(at))) at++
    const word = text.slice(start, at)
    if (word !== '') items.push(word === 'NULL' ? null : word)
  }
  return items
}

/**
 * The elements of an array. The type of a column does not state its dimensions, so several become
 * one.
 */
export const parseArray = (text: string, delimiter: string): (string | null)[] =>
  splitItems(text.slice(text.indexOf('{')), `{}${delimiter}`)

/** The pairs of an hstore, in the order in which Debezium writes them. */
export function parseHstore(text: string): [string, string | null][] {
  const items = splitItems(text, '=>, ')
  const pairs = Array.from({ length: items.length / 2 }, (_, index): [string, string | null] => [
    items[index * 2] ?? '',
    items[index * 2 + 1] ?? null,
  ])
  return inJavaOrder(pairs, ([key]) => javaHashCode(key))
}

/** `12:00:00+02` in ISO 8601. The offset is part of the value. */
export const zonedTime = (text: string): string =>
  text.replace(/\+00$/, 'Z').replace(/[+-]\d\d$/, '$&:00')

const UNITS = [/(-?\d+) year/, /(-?\d+) mon/, /(-?\d+) day/]
const calendarPart = (interval: string): number[] =>
  UNITS.map((unit) => Number(unit.exec(interval)?.[1] ?? 0))

/** The hours of an interval can have ten digits. */
function clockMicros(interval: string): bigint {
  const [, sign, hours = '0', rest = '00'] = /(-?)(\d+):([\d:.]+)/.exec(interval) ?? []
  const micros = BigInt(hours) * 3_600_000_000n + BigInt(parseMicros(`0:${rest}`))
  return sign === '-' ? -micros : micros
}

/** A month counts as a twelfth of 365.25 days. */
export function intervalMicros(text: string): bigint {
  if (text.endsWith('infinity')) return text.startsWith('-') ? -(2n ** 63n) : 2n ** 63n
  const [years = 0, months = 0, days = 0] = calendarPart(text)
  return BigInt((years * 12 + months) * 2_629_800 + days * 86_400) * 1_000_000n + clockMicros(text)
}

export function isoInterval(text: string): string {
  if (text.endsWith('infinity')) return text
  const [years, months, days] = calendarPart(text)
  const micros = clockMicros(text)
  const [minutes, seconds] = [micros / 60_000_000n, Number(micros % 60_000_000n) / 1e6]
  return `P${years}Y${months}M${days}DT${minutes / 60n}H${minutes % 60n}M${seconds}S`
}

/** A bit string as bytes, the least significant first, without zero bytes at the end. */
export function parseBits(text: string): Buffer {
  const bits = text.replace(/^0+/, '')
  const bytes = Buffer.alloc(Math.ceil(bits.length / 8))
  for (let index = 0, end = bits.length; end > 0; end -= 8)
    bytes[index++] = Number.parseInt(bits.slice(Math.max(0, end - 8), end), 2)
  return bytes
}

/**
 * An amount such as `-$1,234.50` as a decimal number. `digits` is the scale of the server's
 * currency.
 */
export const moneyText = (text: string, digits: number): string =>
  `${/[-(]/.test(text) ? '-' : ''}${text.replaceAll(/\D/g, '')}e-${digits}`

/** The numbers of a shape or a vector. */
export const numbersOf = (text: string): number[] => text.match(/[\w.+-]+/g)?.map(Number) ?? []
