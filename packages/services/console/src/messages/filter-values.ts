// The keys and values of records as a filter gets them.
import type { Environment } from '@marcbachmann/cel-js'
import { asBuffer, isPlainObject, unlessThrown } from '@samsa/stdx'
import { KEPT, parseJsonDigits } from '@samsa/values'
import { payloadReader } from '@samsa/values/json'
import { readIsoTimestamp, toEpochMs } from '@samsa/values/time'
import {
  isConnectEnvelope,
  logicalTypeOf,
  mapMembers,
  textReader,
  valueMapper,
} from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'
import { tryDecimal } from './filter-numbers.ts'
import type { Content } from './formats.ts'

type Convert = (value: unknown) => unknown

const TIMESTAMP = 'google.protobuf.Timestamp'
const COMPARISONS: Record<string, (left: number, right: number) => boolean> = {
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
}

const mappers = new WeakMap<DataType, Convert | undefined>()
const readEnvelope = payloadReader((type) => valueMapper(type, fromStored))

/** The list shows times and bytes as strings, and JSON has no other form for them. */
export function registerStrings(environment: Environment): void {
  for (const [operator, holds] of Object.entries(COMPARISONS))
    for (const operands of [`string ${operator} ${TIMESTAMP}`, `${TIMESTAMP} ${operator} string`])
      environment.registerOperator(`${operands}: bool`, (left, right) =>
        holds(requireMs(left), requireMs(right)),
      )
  environment
    .registerOperator(
      `${TIMESTAMP} == string`,
      (time: Date, text: string) => time.getTime() === Number(toDate(text)),
    )
    .registerOperator(
      'bytes == string',
      (bytes: Uint8Array, text: string) => asBuffer(bytes).toString('base64') === text,
    )
}

/** A key or value with the types of its schema. */
export function typedData(content: Content): unknown {
  const { data, fields, format, details } = content
  if (fields !== undefined) {
    const { type } = fields
    if (!mappers.has(type)) mappers.set(type, valueMapper(type, fromShown))
    const exact = details?.schemaType === 'JSON' ? withDecimals(data) : data
    return mappers.get(type)?.(exact) ?? exact
  }
  if (format === 'int32' || format === 'uint32') return toInt(data)
  if (format !== 'json') return data
  const envelope = isConnectEnvelope(data) && readEnvelope(Buffer.from(content.text))
  if (envelope) {
    const payload = withDecimals(envelope.payload)
    return { ...data, payload: envelope.compiled?.(payload) ?? payload }
  }
  return /[\d.]{17}/.test(content.text) ? withDecimals(parseJsonDigits(content.text)) : data
}

/** A masked field has another type, and stays as it is. */
function fromShown(type: DataType): Convert | undefined {
  const kind = type.type === 'string' ? undefined : logicalTypeOf(type)?.kind
  if (kind === 'decimal') return (value) => tryDecimal(String(value)) ?? value
  if (kind === 'timestamp' || kind === 'date') return (value) => toDate(value) ?? value
  return /int(8|16|32)/.test(type.type) ? toInt : undefined
}

/** Connect's JSON is shown as it is stored. */
function fromStored(type: DataType): Convert | undefined {
  const read = textReader(type)
  const convert = fromShown(type)
  if (read === undefined) return convert
  return (stored) => {
    const text = unlessThrown(() => read(stored)) ?? stored
    return convert?.(text) ?? text
  }
}

function toInt(value: unknown): unknown {
  return Number.isInteger(value) ? BigInt(Number(value)) : value
}

function toDate(value: unknown): Date | undefined {
  if (value instanceof Date) return value
  const time = typeof value === 'string' ? readIsoTimestamp(value) : undefined
  return time && new Date(toEpochMs(time))
}

function requireMs(value: unknown): number {
  const date = toDate(value)
  if (date === undefined) throw new Error('A string that is compared with a time must be ISO 8601')
  return date.getTime()
}

/** Makes a decimal of each number of JSON that a double has rounded. */
function withDecimals(data: unknown): unknown {
  const convert = (value: unknown, digits?: string): unknown => {
    if (digits !== undefined) return tryDecimal(digits) ?? value
    return Array.isArray(value) || isPlainObject(value) ? mapMembers(value, convert) : value
  }
  return hasRounded(data) ? convert(data) : data
}

function hasRounded(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  return KEPT in value || Object.values(value).some(hasRounded)
}
