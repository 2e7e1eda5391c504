// The parts of an object container file (Avro specification 1.12): a header, and then blocks. All
// end with the same marker of 16 bytes, `sync`.
import { parseSchema } from '../formats.ts'
import { compileEncoder } from './codec.ts'
import type { Encoder } from './codec.ts'

let header: Encoder | undefined
let block: Encoder | undefined

function partEncoder(...content: object[]): Encoder {
  const fields = [...content, { name: 'sync', type: { type: 'fixed', name: 'Sync', size: 16 } }]
  const text = JSON.stringify({ type: 'record', name: 'Part', fields })
  return compileEncoder(parseSchema({ type: 'AVRO', text }))
}

/** `meta` needs `avro.schema` and `avro.codec`. */
export function avroContainerHeader(meta: Readonly<Record<string, string>>, sync: Buffer): Buffer {
  header ??= partEncoder({ name: 'meta', type: { type: 'map', values: 'string' } })
  return header.encode({ meta, sync }, Buffer.from('Obj\x01'))
}

/** `data` has `count` values, compressed with the codec of the header. */
export function avroContainerBlock(count: number, data: Buffer, sync: Buffer): Buffer {
  block ??= partEncoder({ name: 'count', type: 'int' }, { name: 'data', type: 'bytes' })
  return block.encode({ count, data, sync })
}
