// Generates an Avro schema and a changed version of it.
import { Prng } from '@samsa/stdx'

/** The share of decisions that the new version makes differently. */
const CHANGE_RATE = 0.07

/** A type and a valid default for it, if it has one. */
type Sample = readonly [type: unknown, value: unknown]

const SIMPLE: readonly Sample[] = [
  ['null', null],
  ['boolean', true],
  ['int', -7],
  ['long', 2 ** 40],
  ['float', 1.5],
  ['double', 1e-7],
  [{ type: 'double' }, 3],
  ['bytes', '\u001fÿ'],
  ['string', 'a "b"'],
  [{ logicalType: 'uuid', type: 'string', hint: { z: 12345678.5, a: [] } }, ''],
  [{ type: 'long', 'connect.version': 1, logicalType: 'timestamp-millis' }, 0],
  [{ type: 'bytes', scale: 2, precision: 9, logicalType: 'decimal' }, '\u0000'],
]

/** Both versions draw the same decisions from `shared`. The new one replaces some of them. */
class Decisions {
  readonly #shared: Prng
  readonly #changes: Prng | undefined

  constructor(shared: Prng, changes?: Prng) {
    this.#shared = shared
    this.#changes = changes
  }

  pick<const T>(choices: readonly T[]): T {
    const shared = this.#shared.pick(choices)
    return (this.#changes?.chance(CHANGE_RATE) === true ? this.#changes.pick(choices) : shared) as T
  }

  /** A change inside a part does not shift the decisions after it. */
  part(): Decisions {
    return new Decisions(this.#shared.fork(), this.#changes)
  }
}

export interface AvroPair {
  readonly previous: string
  readonly next: string
  /** A version may use a named type in several places. */
  readonly reusesTypes: boolean
}

/** The full names that a version has defined so far, and whether it may have used one again. */
interface Names {
  readonly defined: string[]
  used: boolean
}

/** Some pairs are invalid, for example with the same branch twice in a union. */
export function avroPair(seed: number): AvroPair {
  let reusesTypes = false
  const version = (changes?: Prng): string => {
    const names: Names = { defined: [], used: false }
    const [type] = sample(new Decisions(new Prng(seed), changes), 'T', names)
    reusesTypes ||= names.used
    return JSON.stringify(type)
  }
  return { previous: version(), next: version(new Prng(seed + 2 ** 30)), reusesTypes }
}

/** `place` names the position in the tree and grows by one letter per level. */
function sample(decisions: Decisions, place: string, names: Names, inUnion = false): Sample {
  const leaves =
    place.length === 1 ? [] : (['simple', 'simple', 'simple', 'enum', 'fixed', 'use'] as const)
  const containers =
    place.length > 3
      ? []
      : (['record', 'record', 'array', 'map', inUnion ? 'record' : 'union'] as const)
  const kind = decisions.pick([...leaves, ...containers])
  switch (kind) {
    case 'simple':
      return decisions.pick(SIMPLE)
    case 'use':
      names.used = true
      return [decisions.pick(['int', ...names.defined]), undefined]
    case 'array':
      return [{ type: kind, items: sample(decisions, `${place}i`, names)[0] }, []]
    case 'map':
      return [{ values: sample(decisions, `${place}v`, names)[0], type: kind }, {}]
    case 'union': {
      const branches = some(decisions, (part, letter) => sample(part, place + letter, names, true))
      // Java rejects some valid defaults after a recursive branch (findings/avro-named-types.sh).
      const withDefault = decisions.pick([0, names.used ? 0 : -1])
      return [branches.map(([type]) => type), branches.at(withDefault)?.[1]]
    }
    case 'fixed':
      return [{ ...header(decisions, place, names), type: kind, size: decisions.pick([1, 2]) }, 'x']
    case 'enum': {
      const symbols = ['Z', ...some(decisions, (_, letter) => letter)]
      return [
        {
          ...header(decisions, place, names),
          type: kind,
          symbols,
          default: decisions.pick([undefined, 'Z']),
        },
        'Z',
      ]
    }
    case 'record':
      return [
        {
          ...header(decisions, place, names),
          type: kind,
          fields: some(decisions, (part, letter) => field(part, letter, place, names)),
        },
        undefined,
      ]
  }
}

function some<T>(decisions: Decisions, make: (part: Decisions, letter: string) => T): T[] {
  const parts = ['a', 'b', 'c', 'd']
    .map((letter) => ({ letter, part: decisions.part() }))
    .filter(() => decisions.pick([true, true, false]))
  return decisions.pick([parts, parts.toReversed()]).map(({ part, letter }) => make(part, letter))
}

function header(decisions: Decisions, place: string, names: Names): object {
  const [namespace, name] = [
    decisions.pick(['shop', 'shop', 'x.y', '']),
    decisions.pick([place, place, `${place}_2`]),
  ]
  names.defined.push(namespace === '' ? name : `${namespace}.${name}`)
  return {
    ...decisions.pick([
      { namespace, name },
      { namespace: '', name: names.defined.at(-1) },
    ]),
    aliases: decisions.pick([undefined, [`${place}_2`, place], [`shop.${place}`, `.${place}_2`]]),
    doc: decisions.pick([undefined, 'A note']),
    owner: decisions.pick([undefined, 'sales']),
  }
}

function field(decisions: Decisions, letter: string, place: string, names: Names): object {
  const [type, value] = sample(decisions.part(), place + letter, names)
  const [name, alias] = decisions.pick([
    [letter, `${letter}2`],
    [`${letter}2`, letter],
  ])
  return {
    'field-id': decisions.pick([undefined, 1]),
    aliases: decisions.pick([undefined, [alias], [alias]]),
    order: decisions.pick([undefined, 'ascending', 'ignore']),
    default: decisions.pick([undefined, value, value]),
    type,
    name,
  }
}
