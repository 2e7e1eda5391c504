import type { Incompatibility, Roles } from '../incompatibility.ts'
import type { Shape } from './shape.ts'

/** A way in which the reader's shape rejects values of the writer's. */
export interface Problem {
  readonly type: string
  /** The path from the compared shapes, with a slash before each step. */
  readonly path: string
  /** What the reader's schema does. It completes "the new schema …". */
  readonly words: string
}

/** Compares two shapes that are inside the current ones. */
export type Compare = (reader: Shape, writer: Shape) => readonly Problem[]

export const problem = (type: string, path: string, words: string): Problem => ({
  type,
  path,
  words,
})

export const under = (path: string, problems: readonly Problem[]): Problem[] =>
  problems.map((inner) => ({ ...inner, path: path + inner.path }))

/** The messages of the REST API. The first pattern that matches the problem's type applies. */
const wording = ({ reader, writer }: Roles, path: string): [RegExp, string][] => [
  [/^SCHEMA_ADDED/, ''],
  [
    /_(ADDED|REMOVED)$/,
    `The keyword at path '${path}' in the ${reader} schema is not present in the ${writer} schema`,
  ],
  [
    /_(INCREASED|EXPANDED)$/,
    `The value at path '${path}' in the ${reader} schema is more than its value in the ${writer} schema`,
  ],
  [
    /_DECREASED$/,
    `The value at path '${path}' in the ${reader} schema is less than its value in the ${writer} schema`,
  ],
  [
    /^(TYPE|COMBINED|ENUM_ARRAY_CHANGED)/,
    `A type at path '${path}' is different between the ${reader} schema and the ${writer} schema`,
  ],
  [
    /_CHANGED$/,
    `The value at path '${path}' is different between the ${reader} and ${writer} schema`,
  ],
  [
    /_NARROWED$/,
    `An array or combined type at path '${path}' has fewer elements in the ${reader} schema than the ${writer} schema`,
  ],
  [
    /_EXTENDED$/,
    `An array or combined type at path '${path}' has more elements in the ${reader} schema than the ${writer} schema`,
  ],
  [
    /TO_OPEN/,
    `The ${reader} schema has an open content model and has a property or item at path '${path}' which is missing in the ${writer} schema`,
  ],
  [
    /TO_UNOPEN/,
    `The ${reader} schema has an unopen content model and has a required property at path '${path}' which is missing in the ${writer} schema`,
  ],
  [
    /FROM_CLOSED/,
    `The ${reader} has a closed content model and is missing a property or item present at path '${path}' in the ${writer} schema`,
  ],
  [
    /REMOVED_NOT_COVERED/,
    `A property or item is missing in the ${reader} schema but present at path '${path}' in the ${writer} schema and is not covered by its partially open content model`,
  ],
  [
    /ADDED_NOT_COVERED/,
    `The ${reader} schema has a property or item at path '${path}' which is missing in the ${writer} schema and is not covered by its partially open content model`,
  ],
]

export function toIncompatibility(
  { type, path: steps, words }: Problem,
  roles: Roles,
): Incompatibility {
  const path = `#${steps || '/'}`
  const text = wording(roles, path).find(([types]) => types.test(type))?.[1] ?? ''
  // Confluent's registry closes this message with the other kind of quote.
  return {
    type,
    path,
    description: `${path}: the ${roles.reader} schema ${words}`,
    message: `{errorType:"${type}", description:"${text}'}`,
  }
}
