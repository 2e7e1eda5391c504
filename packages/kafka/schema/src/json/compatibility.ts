// JSON Schema has no rules of evolution. These rules give the verdicts of Confluent's registry,
// which compares keyword by keyword.
import { textAt } from '@samsa/values/json'
import { MAX_INCOMPATIBILITIES, PairMap, stepCounter } from '../incompatibility.ts'
import type { Incompatibility, Roles } from '../incompatibility.ts'
import type { JsonSchema } from '../schema.ts'
import { combinationProblems, readsThroughMember } from './combination-rules.ts'
import { buildShape } from './load.ts'
import { arrayProblems, objectProblems } from './member-rules.ts'
import { toIncompatibility, problem } from './problem.ts'
import type { Compare, Problem } from './problem.ts'
import { direct } from './shape.ts'
import type { DirectShape } from './shape.ts'
import { enumProblems, numberProblems, stringProblems } from './value-rules.ts'

/** The LENIENT policy assumes that records have only the properties that their schema lists. */
const ALLOWED_IF_LENIENT =
  /^(?:(?:ADDITIONAL|UNEVALUATED)_PROPERTIES|PROPERTY|OPTIONAL_PROPERTY|REQUIRED_PROPERTY_WITH_DEFAULT)_/

export function jsonIncompatibilities(
  reader: JsonSchema,
  writer: JsonSchema,
  roles: Roles,
  lenient: boolean,
): Incompatibility[] {
  return comparer(lenient)(buildShape(reader), buildShape(writer)).map((found) =>
    toIncompatibility(found, roles),
  )
}

/**
 * A pair that is being compared counts as compatible when a recursive schema reaches it again. If
 * the pair then fails, the pairs that passed in the meantime may have relied on it, so their
 * results are dropped. A failure relies on no assumption and is kept.
 */
function comparer(lenient: boolean): Compare {
  const results = new PairMap<DirectShape, { problems: readonly Problem[]; reused: boolean }>()
  const passed: [DirectShape, DirectShape][] = []
  const count = stepCounter()
  return function compare(readerShape, writerShape) {
    count(1)
    const [reader, writer] = [direct(readerShape), direct(writerShape)]
    let result = results.get(reader, writer)
    if (result !== undefined) {
      result.reused = true
      return result.problems
    }
    result = { problems: [], reused: false }
    results.set(reader, writer, result)
    count(stepsFor(reader, writer) + stepsFor(writer, reader))
    const passedBefore = passed.length
    const found = [...shapeProblems(reader, writer, compare)]
    result.problems = found
      .filter(({ type }) => !(lenient && ALLOWED_IF_LENIENT.test(type)))
      .slice(0, MAX_INCOMPATIBILITIES)
    if (result.problems.length === 0) passed.push([reader, writer])
    else if (result.reused) for (const pair of passed.splice(passedBefore)) results.delete(...pair)
    return result.problems
  }
}

function stepsFor(shape: DirectShape, other: DirectShape): number {
  if ('values' in shape) return shape.values.length
  if ('members' in shape) return shape.members.length
  return shape.kind === 'object' && other.kind === 'object'
    ? shape.properties.size * (1 + other.patterns.size)
    : 1
}

function shapeProblems(
  reader: DirectShape,
  writer: DirectShape,
  compare: Compare,
): Iterable<Problem> {
  if (reader.kind === 'any' || writer.kind === 'never') return []
  if ('members' in reader && 'members' in writer)
    return combinationProblems(reader, writer, compare)
  if (reader.kind !== writer.kind) {
    const isReadable =
      readsThroughMember(reader, writer, compare) ||
      (isConnectBytes(reader) && isConnectBytes(writer))
    if (isReadable) return []
    return [
      problem(
        'TYPE_CHANGED',
        '',
        `has ${describe(reader)} where the other has ${describe(writer)}`,
      ),
    ]
  }
  if (reader.kind === 'object' && writer.kind === 'object')
    return objectProblems(reader, writer, compare)
  if (reader.kind === 'array' && writer.kind === 'array')
    return arrayProblems(reader, writer, compare)
  if (reader.kind === 'string' && writer.kind === 'string') return stringProblems(reader, writer)
  if (reader.kind === 'number' && writer.kind === 'number') return numberProblems(reader, writer)
  if ('values' in reader && 'values' in writer)
    return enumProblems(reader.kind, reader.values, writer.values)
  if (
    reader.kind === 'not' &&
    writer.kind === 'not' &&
    compare(writer.excluded, reader.excluded).length > 0
  )
    return [problem('NOT_TYPE_EXTENDED', '/not', 'excludes values that the other allows')]
  return []
}

/** Connect's converter has written decimals both as strings and as numbers. */
function isConnectBytes({ node }: DirectShape): boolean {
  return textAt(node, 'connect.type') === 'bytes'
}

function describe(shape: DirectShape): string {
  if ('members' in shape)
    return `${shape.kind}(${shape.members.map((member) => direct(member).kind).join(', ')})`
  return shape.kind === 'number' && shape.integer ? 'integer' : shape.kind
}
