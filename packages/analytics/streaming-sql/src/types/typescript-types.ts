// Derives TypeScript's types from the text of SQL types, as `typescript-values.ts` converts them.
import type { Decimal } from '@samsa/values/decimal'

/** Whether a program gets a value, gives it, or gets back what it gave, such as a state. */
export type Direction = 'gets' | 'gives' | 'keeps'

/** What a program gets for a value that is not NULL, such as `bigint` for `'BIGINT'`. */
export type TypeScriptValue<Text extends string> = ReadType<Text, 'gets'>[0]

/** What a program may give for a value that is not NULL. */
export type TypeScriptInput<Text extends string> = ReadType<Text, 'gives'>[0]

interface Scalars {
  BOOLEAN: boolean
  INT: number
  INTEGER: number
  BIGINT: bigint
  DOUBLE: number
  DECIMAL: Decimal
  STRING: string
  VARCHAR: string
  BYTES: Buffer
  DATE: Date
  TIME: number
  TIMESTAMP: Date
}

interface Alternatives {
  BIGINT: number
  DECIMAL: string | number | bigint
  BYTES: Uint8Array
}

type Lookup<Table, Key, Otherwise> = Key extends keyof Table ? Table[Key] : Otherwise

type Scalar<Name, Way> =
  | Lookup<Scalars, Name, unknown>
  | (Way extends 'gives' ? Lookup<Alternatives, Name, never> : never)

type Part<Type, Way> = Way extends 'keeps' ? Type : Type | null

type ArrayOf<Item, Way> = Way extends 'gives' ? readonly (Item | null)[] : Part<Item, Way>[]

type MapOf<Key, Item, Way> = Way extends 'gives'
  ? ReadonlyMap<Key, Item | null> | (string extends Key ? Record<string, Item | null> : never)
  : Map<Key, Part<Item, Way>>

type StructOf<Fields, Way> = Way extends 'gives'
  ? { readonly [Name in keyof Fields]?: Fields[Name] | null }
  : { [Name in keyof Fields]: Part<Fields[Name], Way> }

export type Trim<Text> = Text extends `${' ' | '\n'}${infer Rest}` ? Trim<Rest> : Text

/** The text after a token, or all of it if it does not start with that. */
export type Skip<Text, Token extends string> =
  Trim<Text> extends `${Token}${infer Rest}` ? Trim<Rest> : Trim<Text>

type Separator = ' ' | '\n' | '<' | '>' | '(' | ')' | ',' | '?'

/** This and the types below give what they have read, and the text after it. */
export type ReadName<
  Text,
  Name extends string = '',
> = Text extends `\`${infer Quoted}\`${infer Rest}`
  ? [Quoted, Rest]
  : Text extends `${infer Letter}${infer Rest}`
    ? Letter extends Separator
      ? [Uppercase<Name>, Text]
      : ReadName<Rest, `${Name}${Letter}`>
    : [Uppercase<Name>, '']

export type ReadType<Text, Way extends Direction> =
  ReadName<Trim<Text>> extends [infer Name, infer Rest]
    ? Name extends 'ARRAY'
      ? ReadType<Skip<Rest, '<'>, Way> extends [infer Item, infer After]
        ? [ArrayOf<Item, Way>, Skip<After, '>'>]
        : never
      : Name extends 'MAP'
        ? ReadEntry<Skip<Rest, '<'>, Way>
        : Name extends 'STRUCT'
          ? ReadFields<Skip<Rest, '<'>, Way>
          : [Scalar<Name, Way>, Trim<Rest> extends `(${string})${infer After}` ? After : Rest]
    : never

type ReadEntry<Text, Way extends Direction> =
  ReadType<Text, Way> extends [infer Key, infer Rest]
    ? ReadType<Skip<Rest, ','>, Way> extends [infer Item, infer After]
      ? [MapOf<Key, Item, Way>, Skip<After, '>'>]
      : never
    : never

type ReadFields<Text, Way extends Direction, Fields = unknown> =
  ReadName<Text> extends [infer Name extends string, infer Rest]
    ? Name extends ''
      ? [StructOf<Fields, Way>, Skip<Rest, '>'>]
      : ReadType<Rest, Way> extends [infer Type, infer After]
        ? ReadFields<Skip<After, ','>, Way, Fields & Record<Name, Type>>
        : never
    : never
