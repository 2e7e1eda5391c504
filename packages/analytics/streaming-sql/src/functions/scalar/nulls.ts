import { equality } from '../../types/compare.ts'
import type { Value } from '../../types/value.ts'
import type { ScalarFunction } from '../definition.ts'
import { byType, scalar } from './scalar.ts'

export const NULL_FUNCTIONS: readonly ScalarFunction[] = [
  scalar('COALESCE', 'The first argument that is not NULL.', {
    '(first T?, ...others T?) -> T': (...values: Value[]) =>
      values.find((value) => value !== null) ?? null,
  }),
  scalar('IFNULL', 'The value, or the fallback if it is NULL.', {
    '(value T?, fallback T?) -> T': (value: Value, fallback: Value) => value ?? fallback,
  }),
  scalar('NULLIF', 'The value, or NULL if it equals the other.', {
    '(value T, other T?) -> T': byType((type) => {
      const equals = equality(type)
      return (value: Value, other: Value) => (equals(value, other) ? null : value)
    }),
  }),
  scalar('AS_VALUE', "Copies a key column into the record's value.", {
    '(key T) -> T': (key: Value) => key,
  }),
]
