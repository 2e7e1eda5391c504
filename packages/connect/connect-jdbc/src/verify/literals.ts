// The values of keys in SQL, and as change capture spells them.
import type { SideCell } from '@samsa/connect'
import { hexOf, singleQuoted } from '../databases/sql.ts'
import { familyOf } from './families.ts'

export type Product = 'postgresql' | 'mysql' | 'sqlite'

const PLAIN_NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i
const BITS = /^[01]+$/

export function stringLiteral(product: Product, text: string): string {
  if (product === 'mysql') return singleQuoted(text.replaceAll('\\', '\\\\'))
  if (!text.includes('\0')) return singleQuoted(text)
  return product === 'sqlite' ? `CAST(x'${Buffer.from(text).toString('hex')}' AS TEXT)` : 'NULL'
}

const lengthOf = (type: string): number => Number(/^bit\((\d+)/.exec(type)?.[1] ?? 0)

/** `type` is that of the column with which the value is compared. */
export function keyLiteral(product: Product, type: string, cell: SideCell): string {
  if (cell instanceof Uint8Array)
    return product === 'postgresql' ? `'\\x${hexOf(cell)}'` : `x'${hexOf(cell)}'`
  const text = String(cell)
  const family = familyOf(product, type)
  if (product === 'postgresql') return stringLiteral(product, text.padStart(lengthOf(type), '0'))
  if (product === 'sqlite')
    return typeof cell !== 'string' && PLAIN_NUMBER.test(text) ? text : stringLiteral(product, text)
  // MySQL compares a number with a string as floating point.
  if (!/number|float|bits/.test(family)) return stringLiteral(product, text)
  if (family === 'bits') return BITS.test(text) ? `${BigInt(`0b${text}`)}` : 'NULL'
  if (!PLAIN_NUMBER.test(text)) return 'NULL'
  return family === 'float32' ? Math.fround(Number(text)).toExponential() : text
}

/** As the binlog's reader spells it. Returns undefined for a value that the type cannot hold. */
export function binlogText(type: string, cell: SideCell): string | undefined {
  const family = familyOf('mysql', type)
  if (cell instanceof Uint8Array) return family === 'bytes' ? hexOf(cell) : undefined
  const text = String(cell)
  switch (family) {
    case 'bytes':
      return undefined
    case 'bits': {
      const digits = Math.ceil(lengthOf(type) / 8) * 2
      return BITS.test(text) ? BigInt(`0b${text}`).toString(16).padStart(digits, '0') : undefined
    }
    case 'float32':
      return PLAIN_NUMBER.test(text) ? String(Math.fround(Number(text))) : undefined
    case 'float64':
    case 'number':
      return PLAIN_NUMBER.test(text) ? text : undefined
    case 'timestamp':
      if (!/^\d{4}-\d\d-\d\d( [\d:.]+)?$/.test(text)) return undefined
      return type === 'date' || text.includes(' ') ? text : `${text} 00:00:00`
    default:
      return text
  }
}
