// What programs need of types, values and functions. It loads neither the parser nor Streams.
export { fromJsonValue, printJsonValue } from './formats/json-value.ts'
export { defineAggregate, defineFunction, defineTableFunction } from './functions/user-functions.ts'
export type {
  AggregateDeclaration,
  FunctionDeclaration,
  TableFunctionDeclaration,
} from './functions/user-functions.ts'
export { Decimal } from '@samsa/values/decimal'
export { isSameType } from './types/sql-type.ts'
export type { SqlType } from './types/sql-type.ts'
export { readType } from './types/type-pattern.ts'
export type { TypeScriptInput, TypeScriptValue } from './types/typescript-types.ts'
export { fromTypeScript, toTypeScript } from './types/typescript-values.ts'
