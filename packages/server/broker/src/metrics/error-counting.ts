import type { FieldSchema, FieldSchemas, MessageSchema } from '@samsa/protocol'

/** Calls `each` with every error code of a response. */
export type ErrorWalk = (body: object, visit: (errorCode: number) => void) => void

const NOTHING: ErrorWalk = () => {}

/**
 * Creates the function that finds the error codes of a response, in fields named `errorCode` at any
 * depth.
 */
export function errorWalk(schema: MessageSchema): ErrorWalk {
  return buildWalk(schema.fields, schema)
}

const ENTRIES_A_STEP = 500

/** The same for a response with long lists, so many entries at a time. */
export function errorWalkInSteps(
  schema: MessageSchema,
): (body: object, visit: (errorCode: number) => void) => Generator<void, void> {
  const walks = Object.entries(schema.fields)
    .map(([name, field]) => [name, buildWalk({ [name]: field }, schema)] as const)
    .filter(([, walk]) => walk !== NOTHING)
  return function* (body, visit) {
    for (const [name, walk] of walks) {
      const value: unknown = Reflect.get(body, name)
      if (!Array.isArray(value)) walk(body, visit)
      else {
        for (let from = 0; from < value.length; from += ENTRIES_A_STEP) {
          walk({ [name]: value.slice(from, from + ENTRIES_A_STEP) }, visit)
          yield
        }
      }
    }
  }
}

function buildWalk(fields: FieldSchemas, schema: MessageSchema): ErrorWalk {
  const steps: ErrorWalk[] = []
  for (const [name, field] of Object.entries(fields)) {
    if (name === 'errorCode' && field.type === 'int16') steps.push(visitCode)
    const inner = fieldsOf(field, schema)
    const walk = inner === undefined ? NOTHING : buildWalk(inner, schema)
    if (walk !== NOTHING) steps.push((body, visit) => descend(Reflect.get(body, name), walk, visit))
  }
  if (steps.length <= 1) return steps[0] ?? NOTHING
  return (body, visit) => {
    for (const step of steps) step(body, visit)
  }
}

function fieldsOf(field: FieldSchema, schema: MessageSchema): FieldSchemas | undefined {
  return field.fields ?? schema.commonStructs?.[field.type.replace('[]', '')]?.fields
}

/** An absent code is 0. */
function visitCode(
  { errorCode }: { errorCode?: unknown },
  visit: (errorCode: number) => void,
): void {
  visit(typeof errorCode === 'number' ? errorCode : 0)
}

function descend(value: unknown, walk: ErrorWalk, visit: (errorCode: number) => void): void {
  if (Array.isArray(value)) for (const entry of value) walk(entry, visit)
  else if (typeof value === 'object' && value !== null) walk(value, visit)
}
