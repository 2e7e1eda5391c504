// The TypeScript types of the values of a JSON Schema. Limits, patterns, `not` and `if` have no
// type: the serializer checks them.
import { textAt } from '@samsa/values/json'
import { printJson } from '../json-text.ts'
import { direct } from '../json/shape.ts'
import type { ArrayShape, Combination, ObjectShape, Shape } from '../json/shape.ts'
import { arrayOf, printObject, stringLiteral, printUnion } from './declarations.ts'
import type { Declarations } from './declarations.ts'

/** Declares a type for the shape. It is named after the shape's `title`, or else `name`. */
export function namedJsonType(shape: Shape, name: string, declarations: Declarations): string {
  const target = direct(shape)
  const { node } = target
  const [text, title] = [printJson(node), textAt(node, 'title') ?? name]
  // Equal texts can differ in what they refer to.
  const identity = /"\$\w*ref"/i.test(text) ? node : `${title} ${text}`
  return declarations.use(
    {
      identity,
      name: title,
      doc: textAt(node, 'description'),
      hasInput: false,
      body: () => jsonType(target, declarations),
    },
    'output',
  )
}

function jsonType(shape: Shape | undefined, declarations: Declarations): string {
  switch (shape?.kind) {
    case 'ref':
      return namedJsonType(
        shape,
        shape.ref.replace(/^.*\/|(?:\.schema)?\.json#?$/g, ''),
        declarations,
      )
    case 'never':
    case 'null':
    case 'boolean':
      return shape.kind
    case 'string':
    case 'number':
      return shape.typed ? shape.kind : 'unknown'
    case 'enum':
    case 'const':
      return printUnion(
        shape.values.map((value) =>
          typeof value === 'string' ? stringLiteral(value) : printJson(value),
        ),
      )
    case 'anyOf':
    case 'oneOf':
      return printUnion(shape.members.map((member) => jsonType(member, declarations)))
    case 'allOf':
      return intersectionType(shape, declarations)
    case 'array':
      return arrayType(shape, declarations)
    case 'object':
      return objectType(shape, declarations)
    default:
      return 'unknown'
  }
}

function intersectionType({ node, members }: Combination, declarations: Declarations): string {
  const literals = members.find((member) => 'values' in member)
  if (literals !== undefined) return jsonType(literals, declarations)
  // Beside `type`, the keywords of other kinds have no effect.
  const isIdle = (member: Shape): boolean =>
    node instanceof Map &&
    node.has('type') &&
    member.node === node &&
    'typed' in member &&
    !member.typed
  const types = members
    .filter((member) => !isIdle(member))
    .map((member) => jsonType(member, declarations))
    .filter((type) => type !== 'unknown')
  // `type: object` beside `oneOf` must not allow every property.
  const narrow = types.map((type) => (type === printObject([], 'unknown') ? 'object' : type))
  return types.length > 1
    ? narrow.map((type) => (type.includes(' | ') ? `(${type})` : type)).join(' & ')
    : (types[0] ?? 'unknown')
}

function arrayType(
  { items, tuple, additional, unevaluated, limits }: ArrayShape,
  declarations: Declarations,
): string {
  if (tuple.length === 0) return arrayOf(jsonType(items, declarations), 'output')
  const required = limits.get('minItems') ?? 0
  const listed = tuple
    .map((item) => jsonType(item, declarations))
    .map((type, index) => (index < required ? type : `(${type})?`))
  const rest =
    limits.get('maxItems') === tuple.length
      ? 'never'
      : jsonType(additional ?? unevaluated, declarations)
  return `[${[...listed, ...(rest === 'never' ? [] : [`...${arrayOf(rest, 'output')}`])].join(', ')}]`
}

/**
 * An object that lists properties gets others only if its schema describes them. So the compiler
 * finds a misspelled name.
 */
function objectType(shape: ObjectShape, declarations: Declarations): string {
  const properties = [...new Set([...shape.properties.keys(), ...shape.required])].map((name) => {
    const property = shape.properties.get(name)
    return {
      name,
      type: jsonType(property, declarations),
      optional: !shape.required.has(name),
      doc: textAt(property?.node ?? null, 'description'),
    }
  })
  const others = [...shape.patterns.values(), shape.additional ?? shape.unevaluated ?? []].flat()
  const types = others
    .filter(({ kind }) => kind !== 'never')
    .map((other) => jsonType(other, declarations))
  if (types.length === 0)
    return printObject(properties, properties.length + others.length === 0 ? 'unknown' : undefined)
  // TypeScript requires that an index signature covers the listed properties.
  return printObject(
    properties,
    printUnion([
      ...types,
      ...properties.flatMap(({ type, optional }) => (optional ? [type, 'undefined'] : [type])),
    ]),
  )
}
