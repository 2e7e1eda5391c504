// The fastest JSON code that was found for the order, as a lower bound for a codec in V8. It knows the order's keys, their sequence and their types, and takes
// nothing else. It does not validate, look for other properties, find a schema by its id, or check for room. The source is spliced so that it has no calls.

const ID_BYTES = 5

/** Text as little-endian doubles, which V8 moves and compares eight bytes at a time. */
function doublesOf(text: string): number[] {
  const bytes = Buffer.from(text.padEnd(text.length + 7))
  return Array.from({ length: Math.ceil(text.length / 8) }, (_, index) => bytes.readDoubleLE(8 * index))
}

const put = (text: string): string =>
  `${doublesOf(text)
    .map((value, index) => `view.setFloat64(at + ${8 * index}, ${value}, true)`)
    .join('; ')}; at += ${text.length}`

/** Has a top bit in each byte of `word` that needs an escape or is not ASCII. */
const SPECIAL = '((word | (word - 0x20202020) | ((word ^ 0x22222222) - 0x01010101) | ((word ^ 0x5c5c5c5c) - 0x01010101)) & 0x80808080)'

const putString = (source: string): string => `{
  const text = ${source}, { length } = text
  let bits = 0, special = 0, index = 0, word
  for (; index + 4 <= length; index += 4) {
    const a = text.charCodeAt(index), b = text.charCodeAt(index + 1), c = text.charCodeAt(index + 2), d = text.charCodeAt(index + 3)
    view.setInt32(at + index, (word = a | (b << 8) | (c << 16) | (d << 24)), true)
    bits |= a | b | c | d
    special |= ${SPECIAL}
  }
  word = 0x20202020
  for (let back = length - 1; back >= index; back--) { const code = text.charCodeAt(back); bits |= code; word = (word << 8) | code }
  view.setInt32(at + index, word, true)
  if (bits > 0x7f || (special | ${SPECIAL}) !== 0) throw new Error('The text needs escapes')
  at += length
}`

const WRITE = `
  const { Buffer } = globalThis, slab = new ArrayBuffer(32768), view = new DataView(slab), position = { at: 0 }
  const digits = Int32Array.from({ length: 10000 }, (_, number) => Buffer.from(String(number).padStart(4, '0')).readInt32LE())
  const small = (at, value) => {
    const count = value < 10 ? 1 : value < 100 ? 2 : value < 1000 ? 3 : 4
    view.setInt32(at, digits[value] >> (32 - 8 * count), true)
    return at + count
  }
  const four = (at, value) => (view.setInt32(at, digits[value % 10000], true), at + 4)
  const large = (at, value) => {
    const high = (value / 1e8) | 0, low = (value - high * 1e8) | 0
    return four(four(high < 10000 ? small(at, high) : four(small(at, (high / 10000) | 0), high), (low / 10000) | 0), low)
  }
  const amount = (at, value) => {
    const cents = (value * 100 + 0.5) | 0
    if (cents / 100 !== value) throw new Error('The amount has more than two decimals')
    at = small(at, (cents / 100) | 0)
    view.setInt32(at, ((digits[cents % 100] >> 16) << 8) | 0x2e, true)
    return at + (cents % 10 === 0 ? 2 : 3)
  }
  return (order) => {
    const start = position.at > 32000 ? 0 : position.at
    let at = start + ${ID_BYTES}
    ${put('{"id":')}; at = large(at, order.id)
    ${put(',"customer":"')}; ${putString('order.customer')}
    ${put('","email":"')}; ${putString('order.email')}
    ${put('","status":"')}; ${putString('order.status')}
    ${put('","total":')}; at = amount(at, order.total)
    ${put(',"placed":')}; at = large(at, order.placed)
    if (order.gift) { ${put(',"gift":true,"note":"')} } else { ${put(',"gift":false,"note":"')} }
    ${putString('order.note')}
    ${put('","items":[')}
    for (const item of order.items) {
      ${put('{"sku":"')}; ${putString('item.sku')}
      ${put('","quantity":')}; at = small(at, item.quantity)
      ${put(',"price":')}; at = amount(at, item.price)
      ${put('},')}
    }
    at--; ${put(']}')}
    position.at = at
    return Buffer.from(slab, start, at - start)
  }`

/** Skips a text of at least eight characters. */
function skip(text: string): string {
  const bytes = Buffer.from(text)
  const offsets = doublesOf(text).map((_value, index) => Math.min(8 * index, text.length - 8))
  const differences = offsets.map((offset) => `view.getFloat64(at + ${offset}, true) !== ${bytes.readDoubleLE(offset)}`)
  return `if (${differences.join(' || ')}) throw new Error('Unexpected key'); at += ${text.length}`
}

const getString = (name: string): string => `start = at
  while (((word = view.getInt32(at, true)), (special = ${SPECIAL})) === 0) at += 4
  at += (31 - Math.clz32(special & -special)) >> 3
  const ${name} = text.substring(start, at)`

const getNumber = (name: string): string => `let ${name} = 0
  for (; (digit = copy[at] ^ 0x30) < 10; at++) ${name} = ${name} * 10 + digit
  if (copy[at] === 0x2e) {
    let scale = 1
    for (; (digit = copy[++at] ^ 0x30) < 10; scale *= 10) ${name} = ${name} * 10 + digit
    ${name} /= scale
  }`

const READ = `
  const copy = new Uint8Array(16384), view = new DataView(copy.buffer)
  return (bytes) => {
    copy.set(bytes)
    const text = bytes.latin1Slice(0, bytes.length), items = []
    let at = ${ID_BYTES + '{"id":'.length}, start, word, special, digit
    ${getNumber('id')}
    ${skip(',"customer":"')}; ${getString('customer')}
    ${skip('","email":"')}; ${getString('email')}
    ${skip('","status":"')}; ${getString('status')}
    ${skip('","total":')}; ${getNumber('total')}
    ${skip(',"placed":')}; ${getNumber('placed')}
    ${skip(',"gift":')}
    const gift = copy[at] === 0x74
    at += gift ? 4 : 5
    ${skip(',"note":"')}; ${getString('note')}
    ${skip('","items":[')}
    do {
      ${skip('{"sku":"')}; ${getString('sku')}
      ${skip('","quantity":')}; ${getNumber('quantity')}
      ${skip(',"price":')}; ${getNumber('price')}
      items.push({ sku, quantity, price })
      at += 2
    } while (copy[at - 1] === 0x2c)
    return { id, customer, email, status, total, placed, gift, note, items }
  }`

/** The payload follows five bytes for the schema id. Later records overwrite it. */
export const writeOrder = new Function(WRITE)() as (order: unknown) => Buffer
export const readOrder = new Function(READ)() as (bytes: Buffer) => unknown
