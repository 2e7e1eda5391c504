// One spelling for each value, whichever database and column type it comes from. This code shares
// nothing with the conversions of the connectors, whose faults it has to find.
import type { Reading, SideCell } from '@samsa/connect'
import { asBuffer } from '@samsa/stdx'
import { parseJsonNode } from '@samsa/values/json'
import type { JsonNode } from '@samsa/values/json'

const BOOLEANS = new Map(Object.entries({ t: '1', true: '1', f: '0', false: '0' }))
const NUMBER = /^(-?)(\d*)\.?(\d*)(?:e([+-]?\d+))?$/i

/** The digits without zeros at either end, and a power of ten. */
function canonicalNumber(given: string): string {
  const text = BOOLEANS.get(given) ?? given
  const [match, sign, whole = '', fraction = '', exponent = 0] = NUMBER.exec(text) ?? []
  if (match === undefined || whole + fraction === '') return text
  const digits = (whole + fraction).replace(/^0+/, '')
  let length = digits.length
  while (digits[length - 1] === '0') length--
  const power = Number(exponent) - fraction.length + digits.length - length
  return length === 0 ? '0' : `${sign}${digits.slice(0, length)}e${power}`
}

const withoutZeros = (text: string): string => text.replace(/(?:\.0+|(\.\d*[1-9])0+)(?!\d)/, '$1')

function canonicalTimestamp(text: string): string {
  const plain = text.replace(/(?<=\d)T/, ' ').replace(/(Z|\+00(:00)?)(?=( BC)?$)/, '')
  return withoutZeros(plain).replace(/ 00:00:00(?=( BC)?$)/, '')
}

/** Months, days and the time, from PostgreSQL's `1 year 2 mons 03:04:05` or from ISO 8601. */
function canonicalInterval(text: string): string {
  const [date = '', time = ''] = text.split('T')
  const amount = (part: string, unit: string): string =>
    new RegExp(`(-?[\\d.]+) ?${unit}`, 'i').exec(part)?.[1] ?? '0'
  const [, sign = '', ...clock] = /(-?)(\d+):(\d\d):([\d.]+)/.exec(text) ?? []
  if (clock.length === 0 && !/\d ?[ymdhs]/i.test(text)) return text
  const [hours = '0', minutes = '0', seconds = '0'] =
    clock.length > 0 ? clock : ['H', 'M', 'S'].map((unit) => amount(time, unit))
  const micros =
    (BigInt(hours) * 60n + BigInt(minutes)) * 60_000_000n +
    BigInt(Math.round(Number(seconds) * 1e6))
  const months = Number(amount(date, 'y')) * 12 + Number(amount(date, 'm'))
  return `${months} ${Number(amount(date, 'd'))} ${sign === '' ? micros : -micros}`
}

/** Keeps all digits of numbers, and ignores white space and the order of members. */
function canonicalJson(text: string, { items, isSparse }: Reading): string {
  function spell(node: JsonNode): string {
    if (node === null) return 'null'
    if (Array.isArray(node)) return `[${node.map(spell).join()}]`
    if (node instanceof Map) {
      const present = [...node].filter(([, item]) => item !== null || !isSparse)
      const members = present.map(([key, item]) => `${JSON.stringify(key)}:${spell(item)}`)
      return `{${members.sort().join()}}`
    }
    const source = typeof node === 'object' ? node.text : String(node)
    if (items !== undefined) return JSON.stringify(canonical(source, { family: items }))
    return typeof node === 'object' ? canonicalNumber(source) : JSON.stringify(node)
  }
  try {
    return spell(parseJsonNode(text))
  } catch {
    return text
  }
}

/** Change capture sends some arrays as PostgreSQL's text, such as `{a,"b c",NULL}`. */
function arrayToJson(text: string): string {
  return text.replace(/"((?:[^"\\]|\\.)*)"|[^{},]+|[{}]/gs, (token, quoted?: string) => {
    if (quoted !== undefined) return JSON.stringify(quoted.replace(/\\(.)/gs, '$1'))
    if (token === 'NULL') return 'null'
    return token === '{' ? '[' : token === '}' ? ']' : JSON.stringify(token)
  })
}

/** Equal for two cells if they hold the same value. A cell that does not fit keeps its text. */
export function canonical(cell: NonNullable<SideCell>, reading: Reading): string {
  const { family, items } = reading
  if (cell instanceof Uint8Array) return `\\x${asBuffer(cell).toString('hex')}`
  const text = Array.isArray(cell) ? JSON.stringify(cell) : String(cell)
  switch (family) {
    case 'number':
      return canonicalNumber(text)
    case 'float32':
      return NUMBER.test(text) ? String(Math.fround(Number(text))) : text
    case 'float64':
      // Programs disagree about the shortest digits, as in 1e23 and 9.999999999999999e22.
      return NUMBER.test(text) ? String(Number(text)) : text
    case 'bytes':
      // JSON has its bytes in Base64.
      return text.startsWith('\\x') ? text : `\\x${Buffer.from(text, 'base64').toString('hex')}`
    case 'bits':
      return (BOOLEANS.get(text) ?? text).replace(/^0+(?=\d)/, '')
    case 'timestamp':
      // JDBC stores milliseconds in SQLite.
      return canonicalTimestamp(typeof cell === 'bigint' ? isoText(Number(cell)) : text)
    case 'time':
      return withoutZeros(text)
        .replace(/Z$/, '+00')
        .replace(/(?<=\d[+-]\d\d):00$/, '')
    case 'interval':
      return canonicalInterval(text)
    case 'json':
      return canonicalJson(items && text.startsWith('{') ? arrayToJson(text) : text, reading)
    case 'shape':
      // Only an open path and a segment begin with a bracket.
      return (text.match(/^\[|[\w.+-]+/g) ?? []).map(canonicalNumber).join()
    case 'char':
      return text.replace(/(?<! ) +$/, '')
    default:
      return text
  }
}

const isoText = (ms: number): string => new Date(ms).toJSON() ?? String(ms)

/** A cell of a key, in a form that the other database can look for. It keeps its padding. */
export function portable(cell: NonNullable<SideCell>, reading: Reading): SideCell {
  if (reading.family === 'number' && typeof cell === 'string') return BOOLEANS.get(cell) ?? cell
  return /bits|time/.test(reading.family) ? canonical(cell, reading) : cell
}
