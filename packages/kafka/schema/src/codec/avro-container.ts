// Object container files (Avro specification 1.12), which some producers write as the value of a
// record.
import { fail } from '@samsa/values/errors'
import { parseSchema } from '../formats.ts'
import type { Schema } from '../schema.ts'
import { avroItemDecoder } from './avro-decoder.ts'
import { ByteReader } from './byte-reader.ts'
import type { Read } from './byte-reader.ts'

const SYNC_BYTES = 16
/** Every container can bring a new schema, which has to be compiled. */
const MAX_SCHEMAS = 100
const MAX_SCHEMA_CHARACTERS = 1024 * 1024

/** Keeps the compiled schemas of the containers that it has read, and rejects more than 100. */
export class AvroContainerReader {
  readonly #reads = new Map<string, { readonly schema: Schema; readonly read: Read }>()
  readonly #logicalTypes: boolean
  readonly #maxElements: number
  #schemas = 0
  #schemaCharacters = 0

  /** `maxElements` is as in `compileDecoder`, for all values of a container together. */
  constructor({ logicalTypes = true, maxElements = 0 } = {}) {
    this.#maxElements = maxElements
    this.#logicalTypes = logicalTypes
  }

  /**
   * Returns the values. `decompress` gets `avro.codec` and each block. Throws an InvalidValueError
   * or an InvalidSchemaError.
   */
  read(bytes: Buffer, decompress: (codec: string, block: Buffer) => Buffer): unknown[] {
    if (bytes.toString('latin1', 0, 4) !== 'Obj\x01') fail('the bytes are not an Avro container')
    const file = new ByteReader(bytes, 4, false)
    file.maxElements = this.#maxElements
    const metadata = readMetadata(file)
    const { read } = this.#compiled(metadata)
    const sync = file.raw(SYNC_BYTES)
    const values: unknown[] = []
    while (file.at < file.end) {
      const count = file.zigzag32()
      if (count < 0) fail(`a block has ${count} values`)
      file.countItems(count)
      const data = decompress(metadata.get('avro.codec') ?? 'null', file.raw(file.zigzag32()))
      if (!file.raw(SYNC_BYTES).equals(sync)) fail('a block does not end with the sync marker')
      const block = new ByteReader(data, 0, false, undefined, file)
      for (let index = 0; index < count; index++) values.push(read(block))
    }
    return values
  }

  /** The schema of a container that `read` has accepted. */
  schemaOf(bytes: Buffer): Schema {
    return this.#compiled(readMetadata(new ByteReader(bytes, 4, false))).schema
  }

  #compiled(metadata: ReadonlyMap<string, string>): { schema: Schema; read: Read } {
    const text = metadata.get('avro.schema') ?? fail('the container has no schema')
    const known = this.#reads.get(text)
    if (known !== undefined) return known
    this.#schemaCharacters += text.length
    this.#schemas++
    if (this.#schemas > MAX_SCHEMAS || this.#schemaCharacters > MAX_SCHEMA_CHARACTERS)
      fail('the containers have too many or too large schemas')
    const schema = parseSchema({ type: 'AVRO', text })
    const read =
      schema.type === 'AVRO'
        ? avroItemDecoder(schema.root, this.#logicalTypes)
        : fail('the schema is not Avro')
    this.#reads.set(text, { schema, read })
    return { schema, read }
  }
}

function readMetadata(file: ByteReader): Map<string, string> {
  const metadata = new Map<string, string>()
  for (let count = file.zigzag32(); count !== 0; count = file.zigzag32()) {
    // A negative count is followed by a size in bytes.
    if (count < 0) file.zigzag32()
    file.countItems(Math.abs(count))
    for (let left = Math.abs(count); left > 0; left--)
      metadata.set(file.string(file.zigzag32()), file.string(file.zigzag32()))
  }
  return metadata
}
