// Reads data of a writer's schema as values of a reader's schema (Avro 1.12, "Schema Resolution").
// `from` is the writer's type, `to` the reader's.
import { KEPT } from '@samsa/values'
import { fail, within } from '@samsa/values/errors'
import { branchName, matchesName, unwrapOptional } from '../avro/types.ts'
import type { AvroEnum, AvroField, AvroRecord, AvroType, AvroUnion } from '../avro/types.ts'
import { defaultBytes } from './avro-default.ts'
import { AvroKept, unwrapMembers } from './avro-kept.ts'
import {
  convertingReader,
  keepingBranch,
  keepingOriginal,
  mayRound,
  unknownFieldReader,
} from './avro-scalar-reads.ts'
import { isScalarType, scalarWriter } from './avro-scalars.ts'
import { findNamedBranches, needsTypeTag, TYPE_TAG } from './avro-union.ts'
import { ByteReader, slotsOf, toDataView } from './byte-reader.ts'
import type { Read } from './byte-reader.ts'
import { FAST_READ_VARIABLES, fastAvroRead } from './fast-reads.ts'
import { compileOnce, generate, literal, numbered, propertyKey, setOwn } from './generated-code.ts'

const PREALLOCATED_ITEMS = 1024
/**
 * Shared, because a payload can have millions of them for free, and each Buffer takes about 200
 * bytes.
 */
const NO_BYTES = Buffer.alloc(0)

const readString: Read = (reader) => reader.string(reader.zigzag32())
const readBytes: Read = (reader) => reader.raw(reader.zigzag32())

/** By the writer's and the reader's type: the primitives and their promotions. */
const primitives: Readonly<Record<string, Read>> = {
  'null null': () => null,
  'boolean boolean': (reader) => {
    const byte = reader.byte()
    return byte > 1 ? fail(`the byte ${byte} is no boolean`) : byte === 1
  },
  'int int': (reader) => reader.zigzag32(),
  'int long': (reader) => reader.zigzag64(),
  'int float': (reader) => Math.fround(reader.zigzag32()),
  'int double': (reader) => reader.zigzag32(),
  'long long': (reader) => reader.zigzag64(),
  'long float': (reader) => Math.fround(Number(reader.zigzag64())),
  'long double': (reader) => Number(reader.zigzag64()),
  'float float': (reader) => reader.float(),
  'float double': (reader) => reader.float(),
  'double double': (reader) => reader.double(),
  'string string': readString,
  'string bytes': readBytes,
  'bytes bytes': readBytes,
  'bytes string': readString,
}

/**
 * Compiles the reader of a payload. Types that do not match fail only when a value has them, since
 * a union's other branches can be read. With `keeps` the value keeps what it does not show
 * (avro-kept.ts), and may itself be an Inexact.
 */
export function avroDecoder(
  from: AvroType,
  to: AvroType,
  logicalTypes: boolean,
  keeps: boolean,
): Read {
  return new Resolver(logicalTypes, from, keeps).compile(from, to)
}

/** Compiles the reader of one of several values that follow each other. */
export function avroItemDecoder(type: AvroType, logicalTypes: boolean, keeps = false): Read {
  return new Resolver(logicalTypes, undefined, keeps).compile(type, type)
}

/** Whether every value of `from` has its place in `to`. */
export function holdsAllOf(from: AvroType, to: AvroType): boolean {
  const resolver = new Resolver(false, from, true)
  resolver.compile(from, to)
  return !resolver.mayLose
}

class Resolver {
  /** Whether the reader's types lack fields, symbols, digits or branches of the writer's. */
  mayLose = false
  readonly #logicalTypes: boolean
  /** The type of the value, if it fills its payload. */
  readonly #root: AvroType | undefined
  readonly #keeps: boolean
  readonly #records = new Map<string, Read>()
  /** The functions that may return an Inexact. */
  readonly #inexact = new Set<Read>()
  /**
   * Compile the writer's fields that are skipped, and the reader's defaults. They have the same
   * names for other pairs of types.
   */
  #skipped: Resolver | undefined
  #defaults: Resolver | undefined

  constructor(logicalTypes: boolean, root: AvroType | undefined, keeps = false) {
    this.#logicalTypes = logicalTypes
    this.#root = root
    this.#keeps = keeps
  }

  compile(from: AvroType, to: AvroType, isTagged = false): Read {
    if (from.kind === 'union') {
      const reads = from.branches.map((branch) => this.compile(branch, to))
      const read = unionReader(reads)
      return reads.some((branch) => this.#inexact.has(branch)) ? this.#mark(read) : read
    }
    if (to.kind === 'union') return this.#branch(from, to)
    const read = this.#underlying(from, to, isTagged)
    if (read === undefined) return this.#mismatch(from, to)
    if (!isScalarType(from) || !isScalarType(to)) return read
    const converted = convertingReader(from, to, this.#logicalTypes, read)
    if (!this.#keeps || !mayRound(from, to)) return converted
    this.mayLose = true
    return this.#mark(keepingOriginal(converted, from, scalarWriter(to, from, this.#logicalTypes)))
  }

  #mark(read: Read): Read {
    this.#inexact.add(read)
    return read
  }

  #mismatch(from: AvroType, to: AvroType): Read {
    this.mayLose = true
    const wanted = to.kind === 'union' ? to.branches.map(branchName).join(' or ') : branchName(to)
    return () => fail(`the writer's ${branchName(from)} cannot be read as ${wanted}`)
  }

  #branch(from: AvroType, to: AvroUnion): Read {
    const [branch, rival] = findBranches(from, to)
    if (branch === undefined) return this.#mismatch(from, to)
    if (rival !== undefined)
      return () =>
        fail(
          `the writer's ${branchName(from)} is ambiguous, it matches ${branchName(branch)} and ${branchName(rival)}; give one of them an alias for it`,
        )
    const read = this.compile(from, branch, needsTypeTag(to))
    const isEvident = ['null', 'boolean', 'array', 'record'].includes(branch.kind)
    if (!this.#keeps || isEvident || unwrapOptional(to) !== undefined) return read
    return this.#mark(keepingBranch(read, to, branch, this.#logicalTypes))
  }

  /** `create` returns the reader of an array or map. */
  #collection(kind: 'array' | 'map', item: Read, create: (item: Read) => Read): Read {
    const read = create(item)
    if (!this.#inexact.has(item)) return read
    return (reader) => {
      const value = read(reader) as object
      return unwrapMembers(value, kind, Array.isArray(value) ? value.keys() : Object.keys(value))
    }
  }

  #underlying(from: AvroType, to: AvroType, isTagged: boolean): Read | undefined {
    if (from.kind === 'bytes' && from === this.#root) {
      // With Confluent's serializers a payload of the type `bytes` has no length.
      if (to.kind === 'bytes') return (reader) => reader.raw(reader.end - reader.at)
      if (to.kind === 'string') return (reader) => reader.string(reader.end - reader.at)
    }
    if (from.kind === 'array' && to.kind === 'array')
      return this.#collection('array', this.compile(from.items, to.items), arrayReader)
    if (from.kind === 'map' && to.kind === 'map')
      return this.#collection('map', this.compile(from.values, to.values), mapReader)
    if (!namesMatch(from, to)) return primitives[`${from.kind} ${to.kind}`]
    if (from.kind === 'enum' && to.kind === 'enum') return enumReader(from, to)
    if (from.kind === 'fixed' && to.kind === 'fixed' && from.size === to.size)
      return from.size === 0 ? () => NO_BYTES : (reader) => reader.raw(from.size)
    if (from.kind !== 'record' || to.kind !== 'record') return undefined
    return compileOnce(this.#records, `${from.name} ${to.name} ${isTagged}`, () =>
      this.#record(from, to, isTagged),
    )
  }

  /**
   * Reads the writer's fields in their order, then the defaults, and returns an object in the
   * reader's order.
   */
  #record(from: AvroRecord, to: AvroRecord, isTagged: boolean): Read {
    const names = new Set(from.fields.map(({ name }) => name))
    const sourceOf = (field: AvroField): string | undefined =>
      [field.name, ...field.aliases].find((name) => names.has(name))
    const targets = new Map(to.fields.map((field) => [sourceOf(field), field]))
    const fields = [
      ...new Set([...from.fields.map((field) => targets.get(field.name) ?? field), ...to.fields]),
    ]
    const reads = fields.map((field, index) => {
      const source = from.fields[index]
      if (source === undefined) return this.#default(field)
      if (targets.has(source.name)) return this.compile(source.type, field.type)
      const skip = (this.#skipped ??= new Resolver(false, this.#root)).compile(
        source.type,
        source.type,
      )
      return this.#keeps ? unknownFieldReader(skip, source) : skip
    })
    const unknown = this.#keeps ? from.fields.filter(({ name }) => !targets.has(name)) : []
    this.mayLose ||= unknown.length > 0
    const inexact = fields
      .filter((_field, index) => this.#inexact.has(reads[index] as Read))
      .map(({ name }) => name)
    const statements = fields.map(
      (
        { type },
        index,
      ) => `${fastAvroRead(unknown.includes(fields[index] as AvroField) ? undefined : from.fields[index]?.type, type, `(field = ${index}, read${index}(reader))`)}
        const value${index} = member`,
    )
    const properties = to.fields.map(
      (field) => `${propertyKey(field.name)}: value${fields.indexOf(field)}`,
    )
    if (isTagged) properties.unshift(`${TYPE_TAG}: ${literal(to.name)}`)
    if (unknown.length > 0) {
      const entries = unknown.map(
        (field) => `[${literal(field.name)}, value${fields.indexOf(field)}]`,
      )
      properties.push(`[KEPT]: new AvroKept(holder, new Map([${entries.join()}]))`)
    }
    const object = `{ ${properties.join(', ')} }`
    return generate(
      {
        KEPT,
        AvroKept,
        holder: to.name,
        inexact,
        unwrapMembers,
        within,
        fields,
        ...numbered('read', reads),
      },
      `(reader) => {
        reader.enter(${slotsOf(fields)})
        ${FAST_READ_VARIABLES}
        let field = 0
        try {
          ${statements.join('\n')}
          reader.at = at
          reader.depth--
          return ${inexact.length === 0 ? object : `unwrapMembers(${object}, holder, inexact)`}
        } catch (error) {
          throw within(error, fields[field].name)
        }
      }`,
    ) as Read
  }

  /** Decodes the default for each record, so that records do not share arrays and objects. */
  #default(field: AvroField): Read {
    const bytes = defaultBytes(field)
    if (bytes === undefined)
      return () =>
        fail(
          "the writer's schema does not have this field, and the reader's schema has no default for it",
        )
    const read = (this.#defaults ??= new Resolver(this.#logicalTypes, this.#root)).compile(
      field.type,
      field.type,
    )
    const view = toDataView(bytes)
    return (reader) => {
      reader.countItems(0, bytes.length >> 6)
      return read(new ByteReader(bytes, 0, false, view, reader))
    }
  }
}

function namesMatch(from: AvroType, to: AvroType): boolean {
  if (from.kind !== to.kind || !('name' in from) || !('name' in to)) return false
  return matchesName(to, from)
}

/** The reader's branch for a type. Two are ambiguous. A float is the last resort for an integer. */
function findBranches(from: AvroType, to: AvroUnion): AvroType[] {
  if ('name' in from) return findNamedBranches(from, to)
  const promotions = to.branches.filter(({ kind }) => `${from.kind} ${kind}` in primitives)
  const branch =
    to.branches.find(({ kind }) => kind === from.kind) ??
    promotions.find(({ kind }) => kind !== 'float') ??
    promotions[0]
  return branch === undefined ? [] : [branch]
}

function unionReader(reads: readonly Read[]): Read {
  return (reader) => {
    const index = reader.zigzag32()
    return (reads[index] ?? fail(`the union has no branch ${index}`))(reader)
  }
}

function enumReader(from: AvroEnum, to: AvroEnum): Read {
  const known = new Set(to.symbols)
  const symbols = from.symbols.map((symbol) => (known.has(symbol) ? symbol : to.default))
  return (reader) => {
    const index = reader.zigzag32()
    return (
      symbols[index] ??
      fail(`the enum ${to.name} has no symbol ${from.symbols[index] ?? `with the index ${index}`}`)
    )
  }
}

/**
 * The number of items in the next block of an array or map. A negative count is followed by the
 * block's size.
 */
function blockCount(reader: ByteReader): number {
  const count = reader.zigzag32()
  if (count < 0) reader.zigzag32()
  reader.countItems(Math.abs(count))
  return Math.abs(count)
}

function arrayReader(read: Read): Read {
  return (reader) => {
    let count = blockCount(reader)
    // oxlint-disable-next-line unicorn/no-new-array -- `push` would allocate 17 slots for a short array
    const items = new Array<unknown>(Math.min(count, PREALLOCATED_ITEMS))
    for (let index = 0; count > 0; count = blockCount(reader)) {
      try {
        for (; count > 0; count--, index++) items[index] = read(reader)
      } catch (error) {
        throw within(error, index)
      }
    }
    return items
  }
}

function mapReader(read: Read): Read {
  return (reader) => {
    const map: Record<string, unknown> = {}
    for (let count = blockCount(reader); count > 0; count = blockCount(reader)) {
      while (count-- > 0) {
        const key = reader.string(reader.zigzag32())
        try {
          setOwn(map, key, read(reader))
        } catch (error) {
          throw within(error, key)
        }
      }
    }
    return map
  }
}
