// What the definitions of the scalar functions share.
import { messageOf } from '@samsa/stdx'
import { MAX_PROCESSED_ELEMENTS } from '@samsa/values'

import { SqlError } from '../../sql-error.ts'
import { NULL } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { Implementation, ScalarFunction, Specialized } from '../definition.ts'

export function scalar(
  name: string,
  description: string,
  signatures: ScalarFunction['signatures'],
): ScalarFunction {
  return { kind: 'SCALAR', name, description, signatures }
}

/** Checks a string argument, such as a pattern, by throwing. */
type Check = (text: string) => unknown

/**
 * Rejects the statement if an argument is a constant that fails its check. Otherwise each row would
 * fail. The checks are listed by the positions of their arguments, from 0.
 */
export function checked(
  checks: Readonly<Record<number, Check>>,
  apply: Implementation,
): Specialized {
  return {
    bind({ constants }) {
      try {
        for (const [index, constant] of constants.entries())
          if (typeof constant === 'string') checks[index]?.(constant)
      } catch (error) {
        throw new SqlError(messageOf(error), { cause: error })
      }
      return { apply }
    },
  }
}

/** An implementation that depends on the type of the first argument. */
export function byType(create: (type: SqlType) => Implementation): Specialized {
  return { bind: ({ types: [type = NULL] }) => ({ apply: create(type) }) }
}

/** An implementation that depends on the type of the items of the first argument. */
export function byItemType(create: (item: SqlType) => Implementation): Specialized {
  return byType((type) => create(type.kind === 'ARRAY' ? type.item : NULL))
}

/** Looks an option up, in any case. Throws a RangeError that lists the choices. */
export function choice<Choice>(
  what: string,
  choices: Readonly<Record<string, Choice>>,
): (name: string) => Choice {
  const byName = new Map(
    Object.entries(choices).map(([name, value]) => [name.toUpperCase(), value]),
  )
  return (name) => {
    const chosen = byName.get(name.toUpperCase())
    if (chosen !== undefined) return chosen
    throw new RangeError(`The ${what} must be one of ${Object.keys(choices).join(', ')}.`)
  }
}

const MAX_RESULT_LENGTH = 16 * 1024 * 1024

/** Throws before a function makes an array that could fill the memory. */
export function checkItemCount(count: number): void {
  if (count > MAX_PROCESSED_ELEMENTS)
    throw new RangeError(`The result would have more than ${MAX_PROCESSED_ELEMENTS} items.`)
}

/** The same for the characters of a string, or for bytes. */
export function checkLength(length: number): void {
  if (length > MAX_RESULT_LENGTH)
    throw new RangeError(
      `The result would be longer than ${MAX_RESULT_LENGTH} characters or bytes.`,
    )
}
