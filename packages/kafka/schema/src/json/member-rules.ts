// The compatibility of objects and arrays. A content model is open if it allows any unlisted
// member, closed if it allows none, and partially open if a schema constrains them.
import { RE2JS } from 're2js'

import { problem, under } from './problem.ts'
import type { Compare, Problem } from './problem.ts'
import { direct } from './shape.ts'
import type { ArrayShape, ContentModel, ObjectShape, Shape } from './shape.ts'
import { constantCase, limitProblems } from './value-rules.ts'

/** For all patterns of an object. */
const MAX_PATTERN_STEPS = 500_000
const RE2_MAX_COPIES = 1000

type Member = 'PROPERTY' | 'ITEM'

/** What a content model allows for one unlisted member. */
type Allowance = 'open' | 'closed' | Shape

export function* objectProblems(
  reader: ObjectShape,
  writer: ObjectShape,
  compare: Compare,
): Generator<Problem> {
  for (const name of reader.required.difference(writer.required)) {
    const property = reader.properties.get(name)
    if (property !== undefined && writer.properties.has(name) && !hasDefault(property))
      yield problem(
        'REQUIRED_ATTRIBUTE_ADDED',
        `/required/${name}`,
        `requires ${name}, which is optional in the other`,
      )
  }
  const [readerAllows, writerAllows] = [propertyAllowances(reader), propertyAllowances(writer)]
  for (const [name, written] of writer.properties) {
    const read = reader.properties.get(name)
    const found =
      read === undefined
        ? readerAllows(name).flatMap((allowed) => removed('PROPERTY', allowed, written, compare))
        : compare(read, written)
    yield* under(`/properties/${name}`, found)
  }
  for (const [name, read] of reader.properties) {
    if (writer.properties.has(name)) continue
    const found = writerAllows(name).flatMap((allowed) =>
      addedProperty(read, reader.required.has(name), allowed, compare),
    )
    yield* under(`/properties/${name}`, found)
  }
  yield* dependencyProblems(reader, writer, compare)
  yield* restProblems('additionalProperties', reader.additional, writer.additional, compare)
  yield* restProblems('unevaluatedProperties', reader.unevaluated, writer.unevaluated, compare)
  yield* limitProblems(reader.limits, writer.limits)
}

export function* arrayProblems(
  reader: ArrayShape,
  writer: ArrayShape,
  compare: Compare,
): Generator<Problem> {
  if (reader.items !== undefined) {
    if (writer.items === undefined)
      yield problem('SCHEMA_ADDED', '/items', 'constrains all items, and the other does not')
    else yield* under('/items', compare(reader.items, writer.items))
  }
  for (const [index, written] of writer.tuple.entries()) {
    const read = reader.tuple[index]
    yield* under(
      `/items/${index}`,
      read === undefined
        ? removed('ITEM', allowanceOf(reader), written, compare)
        : compare(read, written),
    )
  }
  for (const [index, read] of reader.tuple.entries()) {
    if (index >= writer.tuple.length)
      yield* under(`/items/${index}`, added('ITEM', read, allowanceOf(writer), compare))
  }
  yield* restProblems('additionalItems', reader.additional, writer.additional, compare)
  yield* restProblems('unevaluatedItems', reader.unevaluated, writer.unevaluated, compare)
  yield* limitProblems(reader.limits, writer.limits)
  if (reader.unique && !writer.unique)
    yield problem(
      'UNIQUE_ITEMS_ADDED',
      '/uniqueItems',
      'requires unique items, and the other does not',
    )
}

/** Only the writer lists the member. */
function removed(member: Member, allowed: Allowance, written: Shape, compare: Compare): Problem[] {
  if (allowed === 'open' || written.kind === 'never') return []
  if (allowed !== 'closed') return uncovered(`${member}_REMOVED`, compare(allowed, written))
  return [
    problem(
      `${member}_REMOVED_FROM_CLOSED_CONTENT_MODEL`,
      '',
      `does not list this ${member.toLowerCase()} and allows no others`,
    ),
  ]
}

/** Only the reader lists the member. */
function added(
  member: Member,
  read: Shape,
  allowed: Allowance,
  compare: Compare,
  variant: string = member,
): Problem[] {
  if (allowed === 'closed' || read.kind === 'any') return []
  if (allowed !== 'open') return uncovered(`${member}_ADDED`, compare(read, allowed))
  const words = `constrains this ${member.toLowerCase()}, but the other allows additional ones, so its records may have any value here`
  return [problem(`${variant}_ADDED_TO_OPEN_CONTENT_MODEL`, '', words)]
}

function addedProperty(
  read: Shape,
  required: boolean,
  allowed: Allowance,
  compare: Compare,
): Problem[] {
  if (!required) return added('PROPERTY', read, allowed, compare, 'OPTIONAL_PROPERTY')
  if (hasDefault(read))
    return added('PROPERTY', read, allowed, compare, 'REQUIRED_PROPERTY_WITH_DEFAULT')
  const found = added('PROPERTY', read, allowed, compare, 'REQUIRED_PROPERTY')
  if (allowed === 'open') return found
  return [
    ...found,
    problem(
      'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL',
      '',
      'requires this property without a default, and the other does not list it',
    ),
  ]
}

function uncovered(change: string, causes: readonly Problem[]): Problem[] {
  if (causes.length === 0) return []
  return [
    ...causes,
    problem(
      `${change}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`,
      '',
      'rejects values here, where one schema has only its rule for unlisted members',
    ),
  ]
}

function restProblems(
  keyword: string,
  reader: Shape | undefined,
  writer: Shape | undefined,
  compare: Compare,
): Problem[] {
  if (reader === undefined || writer?.kind === 'never') return []
  if (reader.kind === 'never')
    return [
      problem(
        `${constantCase(keyword)}_REMOVED`,
        `/${keyword}`,
        'forbids unlisted members, and the other allows them',
      ),
    ]
  const isComparable = writer !== undefined && (writer.node !== true || reader.kind === 'any')
  if (isComparable) return under(`/${keyword}`, compare(reader, writer))
  return [
    problem(
      `${constantCase(keyword)}_NARROWED`,
      `/${keyword}`,
      'constrains unlisted members, and the other does not',
    ),
  ]
}

function* dependencyProblems(
  reader: ObjectShape,
  writer: ObjectShape,
  compare: Compare,
): Generator<Problem> {
  for (const [name, needed] of reader.dependentNames) {
    const written = writer.dependentNames.get(name)
    if (written?.isSupersetOf(needed) === true) continue
    const change =
      written === undefined ? 'ADDED' : written.isSubsetOf(needed) ? 'EXTENDED' : 'CHANGED'
    yield problem(
      `DEPENDENCY_ARRAY_${change}`,
      `/dependencies/${name}`,
      `requires ${[...needed].join(', ')} if ${name} is present`,
    )
  }
  for (const [name, read] of reader.dependentShapes) {
    const written = writer.dependentShapes.get(name)
    if (written === undefined)
      yield problem(
        'DEPENDENCY_SCHEMA_ADDED',
        `/dependencies/${name}`,
        `has more constraints if ${name} is present`,
      )
    else yield* under(`/dependencies/${name}`, compare(read, written))
  }
}

function hasDefault(shape: Shape): boolean {
  const { node } = direct(shape)
  return node instanceof Map && node.has('default')
}

function allowanceOf({ additional, unevaluated }: ContentModel): Allowance {
  const rest = additional ?? (unevaluated?.kind === 'any' ? undefined : unevaluated)
  return rest?.kind === 'never' ? 'closed' : (rest ?? 'open')
}

/**
 * Returns the allowances that may apply to a name. RE2 matches in linear time, so a client's
 * pattern cannot stall the registry. RE2 has no lookaround and no backreferences: for such a
 * pattern, or a huge one, the change must be compatible whether it matches or not.
 */
function propertyAllowances(object: ObjectShape): (name: string) => Allowance[] {
  const rest = allowanceOf(object)
  // Confluent's registry does not count a model with patterns as open.
  const unmatched = rest === 'open' && object.patterns.size > 0 ? 'closed' : rest
  let patterns: { expression: RE2JS | undefined; shape: Shape }[] | undefined
  return (name) => {
    patterns ??= [...object.patterns].map(([pattern, shape]) => ({
      expression: compile(pattern, MAX_PATTERN_STEPS / object.patterns.size),
      shape,
    }))
    const matched = patterns.find(({ expression }) => expression?.matcher(name).find())
    return [
      ...patterns.filter(({ expression }) => expression === undefined).map(({ shape }) => shape),
      matched?.shape ?? unmatched,
    ]
  }
}

/** RE2 expands counted repetitions, so a short pattern can be a large program. */
function compile(pattern: string, maxSteps: number): RE2JS | undefined {
  const copies = pattern
    .matchAll(/\{(?:\d+,)?(\d+),?\}/g)
    .reduce((product, [, count]) => Math.min(product * (Number(count) || 1), RE2_MAX_COPIES), 1)
  if (pattern.length * copies > maxSteps) return undefined
  try {
    return RE2JS.compile(RE2JS.translateRegExp(pattern))
  } catch {
    return undefined
  }
}
