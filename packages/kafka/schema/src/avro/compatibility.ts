// Avro specification 1.12, "Schema Resolution". Problems have the kinds and paths of Java's
// `SchemaCompatibility`.
import { MAX_INCOMPATIBILITIES, PairMap, stepCounter } from '../incompatibility.ts'
import type { Incompatibility, Roles } from '../incompatibility.ts'
import { simpleName } from '../names.ts'
import { matchesName, branchName } from './types.ts'
import type { AvroEnum, AvroNamed, AvroRecord, AvroType, AvroUnion } from './types.ts'

/** The other types that a reader's type can read. */
const PROMOTIONS: Partial<Record<AvroType['kind'], readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  string: ['bytes'],
  bytes: ['string'],
}

/** The messages of the REST API. */
const wording = ({ reader, writer }: Roles, path: string, detail: string) => ({
  TYPE_MISMATCH: `The type (path '${path}') of a field in the ${reader} schema does not match with the ${writer} schema`,
  NAME_MISMATCH: `The name of the schema has changed (path '${path}')`,
  FIXED_SIZE_MISMATCH: `The size of FIXED type field at path '${path}' in the ${reader} schema does not match with the ${writer} schema`,
  MISSING_ENUM_SYMBOLS: `The ${reader} schema is missing enum symbols '${detail}' at path '${path}' in the ${writer} schema`,
  MISSING_UNION_BRANCH: `The ${reader} schema is missing a type inside a union field at path '${path}' in the ${writer} schema`,
  READER_FIELD_MISSING_DEFAULT_VALUE: `The field '${detail}' at path '${path}' in the ${reader} schema has no default value and is missing in the ${writer} schema`,
  AMBIGUOUS_FIELD_ALIAS: `The field '${detail}' at path '${path}' in the ${reader} schema matches several fields in the ${writer} schema`,
})

interface Place {
  readonly path: string
  /** The enclosing field as `Record.field`. */
  readonly field?: string
}

const below = (place: Place, step: string | number): Place => ({
  ...place,
  path: `${place.path}/${step}`,
})

export function avroIncompatibilities(
  reader: AvroType,
  writer: AvroType,
  roles: Roles,
): Incompatibility[] {
  const resolution = new Resolution(roles)
  const found = resolution.check(reader, writer, { path: '' })
  return resolution.ambiguity === undefined ? found : [resolution.ambiguity]
}

class Resolution {
  /** An ambiguous alias fails the whole check, even in a branch of a union that is not chosen. */
  ambiguity: Incompatibility | undefined
  readonly #roles: Roles
  readonly #count = stepCounter()
  readonly #results = new PairMap<AvroType, Incompatibility[]>()

  constructor(roles: Roles) {
    this.#roles = roles
  }

  check(reader: AvroType, writer: AvroType, place: Place): Incompatibility[] {
    const known = this.#results.get(reader, writer)
    if (known !== undefined) return known
    // A recursive use finds this entry. The outer use reports the problems.
    this.#results.set(reader, writer, [])
    const found = this.#compare(reader, writer, place).slice(0, MAX_INCOMPATIBILITIES)
    this.#results.set(reader, writer, found)
    return found
  }

  #compare(reader: AvroType, writer: AvroType, place: Place): Incompatibility[] {
    if (writer.kind === 'union') {
      this.#count(writer.branches.length)
      return writer.branches.flatMap((branch, index) =>
        reader.kind === 'union'
          ? this.#branch(reader, branch, below(place, index))
          : this.check(reader, branch, below(place, index)),
      )
    }
    if (reader.kind === 'union') return this.#branch(reader, writer, place)
    if (reader.kind === 'array' && writer.kind === 'array')
      return this.check(reader.items, writer.items, below(place, 'items'))
    if (reader.kind === 'map' && writer.kind === 'map')
      return this.check(reader.values, writer.values, below(place, 'values'))
    if ('name' in reader && 'name' in writer && reader.kind === writer.kind)
      return [...this.#name(reader, writer, place), ...this.#body(reader, writer, place)]
    if (reader.kind === writer.kind || PROMOTIONS[reader.kind]?.includes(writer.kind) === true)
      return []
    const words = `the ${this.#roles.reader} type ${branchName(reader)} cannot read the ${this.#roles.writer} type ${branchName(writer)}`
    return [this.#problem('TYPE_MISMATCH', place, mismatch(reader, writer), words)]
  }

  #branch(reader: AvroUnion, writer: AvroType, place: Place): Incompatibility[] {
    let cause = ''
    for (const branch of reader.branches) {
      this.#count(1)
      const hasOtherName = 'name' in branch && 'name' in writer && !matchesName(branch, writer)
      if (hasOtherName && this.#results.get(branch, writer) === undefined) continue
      const [first] = this.check(branch, writer, place)
      if (first === undefined) return []
      if (branch.kind === writer.kind) cause = ` (${first.description})`
    }
    const words = `no branch of the ${this.#roles.reader} union can read the ${this.#roles.writer} type ${branchName(writer)}${cause}`
    return [
      this.#problem(
        'MISSING_UNION_BRANCH',
        place,
        `reader union lacking writer type: ${writer.kind.toUpperCase()}`,
        words,
      ),
    ]
  }

  #name(reader: AvroNamed, writer: AvroNamed, place: Place): Incompatibility[] {
    if (matchesName(reader, writer)) return []
    const words = `the ${this.#roles.reader} ${reader.kind} ${reader.name} has no alias for the ${this.#roles.writer} name ${writer.name}`
    return [this.#problem('NAME_MISMATCH', below(place, 'name'), `expected: ${writer.name}`, words)]
  }

  #body(reader: AvroNamed, writer: AvroNamed, place: Place): Incompatibility[] {
    if (reader.kind === 'record' && writer.kind === 'record')
      return this.#fields(reader, writer, place)
    if (reader.kind === 'enum' && writer.kind === 'enum')
      return this.#symbols(reader, writer, place)
    if (reader.kind !== 'fixed' || writer.kind !== 'fixed' || reader.size === writer.size) return []
    const words = `${reader.name} has ${reader.size} bytes in the ${this.#roles.reader} schema and ${writer.size} in the ${this.#roles.writer} one`
    return [
      this.#problem(
        'FIXED_SIZE_MISMATCH',
        below(place, 'size'),
        `expected: ${writer.size}, found: ${reader.size}`,
        words,
      ),
    ]
  }

  #symbols(reader: AvroEnum, writer: AvroEnum, place: Place): Incompatibility[] {
    this.#count(reader.symbols.length + writer.symbols.length)
    const missing = [...new Set(writer.symbols).difference(new Set(reader.symbols))]
      .sort()
      .join(', ')
    if (missing === '' || reader.default !== undefined) return []
    const words = `the ${this.#roles.reader} enum ${reader.name} lacks ${missing} and has no default symbol`
    return [this.#problem('MISSING_ENUM_SYMBOLS', below(place, 'symbols'), `[${missing}]`, words)]
  }

  #fields(reader: AvroRecord, writer: AvroRecord, { path }: Place): Incompatibility[] {
    this.#count(reader.fields.length + writer.fields.length)
    const written = new Map(writer.fields.map((field) => [field.name, field]))
    return reader.fields.flatMap((field, index) => {
      const place = {
        path: `${path}/fields/${index}`,
        field: `${simpleName(reader.name)}.${field.name}`,
      }
      this.#count(field.aliases.length)
      const [source, second] = [field.name, ...field.aliases].flatMap(
        (name) => written.get(name) ?? [],
      )
      if (second !== undefined) {
        const words = `its name and aliases match several fields of the ${this.#roles.writer} schema`
        this.ambiguity ??= this.#problem('AMBIGUOUS_FIELD_ALIAS', place, field.name, words)
      }
      if (source !== undefined) return this.check(field.type, source.type, below(place, 'type'))
      if (field.default !== undefined) return []
      const words = `the field has no default in the ${this.#roles.reader} schema, and ${this.#roles.writer} records do not have it`
      // Java reports this case as a mismatch between the enum and the writer's record.
      if (field.type.kind === 'enum' && field.type.default !== undefined)
        return [
          this.#problem('TYPE_MISMATCH', below(place, 'type'), mismatch(field.type, writer), words),
        ]
      return [this.#problem('READER_FIELD_MISSING_DEFAULT_VALUE', place, field.name, words)]
    })
  }

  #problem(
    type: keyof ReturnType<typeof wording>,
    place: Place,
    detail: string,
    words: string,
  ): Incompatibility {
    const path = place.path || '/'
    const message = `{errorType:'${type}', description:'${wording(this.#roles, path, detail)[type]}', additionalInfo:'${detail}'}`
    return {
      type,
      path,
      message,
      description: place.field === undefined ? words : `${place.field}: ${words}`,
    }
  }
}

function mismatch(reader: AvroType, writer: AvroType): string {
  return `reader type: ${reader.kind.toUpperCase()} not compatible with writer type: ${writer.kind.toUpperCase()}`
}
