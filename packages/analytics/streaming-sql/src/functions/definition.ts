// How functions are written down. A signature is a string such as
//
//   (text STRING, start INT) -> STRING
//   (items ARRAY<T>, keep (T) => BOOLEAN) -> ARRAY<T>
//   (first T?, ...others T?) -> T
//
// A single letter is a type variable, DECIMAL stands for every decimal, ANY for every type, and
// UNIT for a time unit, which arrives as its name. If an argument is NULL, the result is NULL
// without a call, unless its type has a `?`. Arguments are converted to the declared types first.
import type { SqlType } from '../types/sql-type.ts'
import type { Value } from '../types/value.ts'

/** Takes `Value`s, and functions of them for lambdas. It throws if it rejects an argument. */
export type Implementation<Result = Value> = (...values: never[]) => Result

/** What is known of a call when its statement is planned. */
export interface CallSite {
  /** The types of the arguments after conversion. That of a lambda is the type of its result. */
  readonly types: readonly SqlType[]
  /** The value of each argument that is the same for all rows. */
  readonly constants: readonly (Value | undefined)[]
  /** The properties of the query. */
  readonly properties?: Readonly<Record<string, string>>
}

/** An implementation that depends on the call. `bind` may throw a SqlError. */
export interface Specialized<Result = Value> {
  /** `type` replaces the result type of the signature. */
  bind(site: CallSite): { readonly type?: SqlType; readonly apply: Implementation<Result> }
}

interface Described {
  readonly name: string
  /** One or two sentences for DESCRIBE FUNCTION and the reference. */
  readonly description: string
  /** For the function of a user: the argument of `defineFunction` or its like. */
  readonly declaration?: unknown
}

export interface ScalarFunction extends Described {
  readonly kind: 'SCALAR'
  /** Equal arguments can give different results, so it is called for each row. */
  readonly isVolatile?: boolean
  readonly signatures: Readonly<Record<string, Implementation | Specialized>>
}

/** Makes any number of rows from one. The result type of a signature is that of one item. */
export interface TableFunction extends Described {
  readonly kind: 'TABLE'
  readonly signatures: Readonly<
    Record<string, Implementation<readonly Value[]> | Specialized<readonly Value[]>>
  >
}

/** Where the state of an aggregate has a sum of doubles. */
export interface DoubleSum {
  /** Returns undefined if the state is known to have no values. */
  get(state: Value): number | undefined
  set(state: Value, sum: number): Value
}

/** The steps of an aggregate. They return a new state, and never change the one that they get. */
export interface Aggregation {
  /** Replaces the result type of the signature. */
  readonly type?: SqlType
  /** The state is stored as a value of this type. */
  readonly stateType: SqlType
  readonly initial: Value
  readonly add: Implementation
  /** Takes a row out again. On tables, an aggregate needs this or `extreme`. */
  readonly subtract?: Implementation
  /** Its state is this one of its values. */
  readonly extreme?: 'least' | 'greatest'
  /** On tables, this sum is kept exact. */
  readonly doubleSum?: DoubleSum
  /** Joins the states of two sessions. */
  readonly merge: Implementation
  readonly result: Implementation
}

/** `add` and `subtract` get the state and then the arguments. */
export interface AggregateFunction extends Described {
  readonly kind: 'AGGREGATE'
  readonly signatures: Readonly<Record<string, (site: CallSite) => Aggregation>>
}

export type SqlFunction = ScalarFunction | TableFunction | AggregateFunction

/** The functions that statements can call, by their names in upper case. */
export type Functions = ReadonlyMap<string, SqlFunction>
