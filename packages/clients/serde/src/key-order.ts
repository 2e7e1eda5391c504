import { compileKeyOrder } from '@samsa/schema'
import { KeyOrderCheck } from '@samsa/values'
import type { SerializerOptions } from './options.ts'
import { parseTree } from './schema-definition.ts'
import type { SchemaDefinition } from './schema-definition.ts'

const keyOrder = new KeyOrderCheck(
  'Set canonicalKeys to false to keep that order, or to true to accept this one',
  process,
)

/**
 * Returns a function that warns if a JSON key is written in another order than it was given.
 * `input` is what the validator has made of it. Undefined if the program has chosen an order.
 */
export function compileKeyOrderCheck(
  definition: SchemaDefinition | undefined,
  { canonicalKeys }: SerializerOptions,
): ((topic: string, given: unknown, input: unknown) => void) | undefined {
  if (definition?.type !== 'JSON' || canonicalKeys !== undefined) return undefined
  let order: ((key: unknown) => unknown) | undefined
  return (topic, given, input) => {
    const ordered = () => (order ??= compileKeyOrder(parseTree('JSON', definition)))(input)
    keyOrder.check(topic, given, ordered)
  }
}
