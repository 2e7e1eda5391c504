import { listed } from '@samsa/stdx'
import type { Catalog } from '../catalog/catalog.ts'
import type { KeyWindow } from '../catalog/source.ts'
import { compileCondition, compileExpression } from '../expressions/compile.ts'
import type { Format } from '../formats/format.ts'
import type { Functions } from '../functions/definition.ts'
import { SqlError } from '../sql-error.ts'
import { listNodes } from '../syntax/expression.ts'
import type { Call, Expression } from '../syntax/expression.ts'
import { printExpression } from '../syntax/print.ts'
import type { SourceKind } from '../syntax/statement.ts'
import { printType } from '../types/sql-type.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Computed, KeyLayout, Placement, Step } from './plan.ts'
import { reference } from './scope.ts'

export interface QueryContext {
  readonly catalog: Catalog
  readonly functions: Functions
  readonly properties: Readonly<Record<string, string>>
  /** It is called for the topics of `sourceNames`. */
  readonly partitionsOf: (topic: string) => number
  /** By default keys are placed by Java's hash. */
  readonly placementOf?: (topic: string) => Placement | undefined
}

/** One column of the key that the records have after a step. */
export interface KeyPart {
  readonly type: SqlType
  /** The expressions that are equal to it in every row. */
  readonly equals: readonly Expression[]
  /** The expressions that can stand for it in SELECT, the preferred one first. */
  readonly options: readonly Expression[]
}

/** A step, and what the planner knows about its records. */
export interface Stage {
  readonly step: Step
  readonly kind: SourceKind
  /** The names are ids. */
  readonly columns: readonly Field[]
  readonly key: readonly KeyPart[]
  readonly window: KeyWindow | undefined
  readonly partitions: number
  /**
   * What decides the partition of a key. It is `scattered` if equal keys can be in different
   * partitions: after a change of the key, if no known hash has placed them, or if their bytes
   * contain the id of a schema.
   */
  readonly layout: KeyLayout | 'internal' | 'scattered'
  /** Whether producers may turn out to use another hash than that of a topic's `layout`. */
  readonly isLayoutAssumed?: boolean
  /** The default format for the keys of the result. */
  readonly keyFormat: Format
}

/** What the parts of the planner share while they plan one statement. */
export class Planner {
  readonly context: QueryContext
  readonly isPersistent: boolean
  /** Whether each join repartitions both sides, and so shares its tasks with no earlier step. */
  readonly isolatesJoins: boolean
  readonly #counts = new Map<string, number>()

  constructor(context: QueryContext, isPersistent: boolean, { isolatesJoins = false } = {}) {
    this.context = context
    this.isPersistent = isPersistent
    this.isolatesJoins = isolatesJoins
  }

  /** Returns `kind-1`, then `kind-2`. So a change to other steps renames no store and no topic. */
  name(kind: string): string {
    const count = (this.#counts.get(kind) ?? 0) + 1
    this.#counts.set(kind, count)
    return `${kind}-${count}`
  }

  typeOf(expression: Expression, { columns }: Stage): SqlType {
    return compileExpression(expression, columns, this.context.functions).type
  }

  /** The type of an expression that becomes a key. */
  keyTypeOf(expression: Expression, stage: Stage): SqlType {
    const type = this.typeOf(expression, stage)
    if (type.kind !== 'NULL' && !containsMap(type)) return type
    throw new SqlError(`A key cannot have the type ${printType(type)}.`, {
      at: expression.at,
      suggestion:
        type.kind === 'NULL'
          ? 'Give it a type with CAST.'
          : 'Equal maps can have different bytes. Use some of its values instead.',
    })
  }

  isCall(node: Expression, kind: 'AGGREGATE' | 'TABLE'): node is Call {
    return node.kind === 'call' && this.context.functions.get(node.name)?.kind === kind
  }

  /** Throws if `place`, such as WHERE, has a call of an aggregate or of a table function. */
  requireScalar(expression: Expression, place: string): void {
    for (const node of listNodes(expression)) {
      if (node.kind !== 'call') continue
      const kind = this.context.functions.get(node.name)?.kind ?? 'SCALAR'
      if (kind === 'SCALAR') continue
      const allowed = kind === 'TABLE' ? ['SELECT'] : ['SELECT', 'HAVING']
      throw new SqlError(`${node.name} cannot be used in ${place}.`, {
        at: node.at,
        suggestion: `It belongs in ${listed(allowed)}. A subquery in FROM makes its result a column.`,
      })
    }
  }

  filter(stage: Stage, condition: Expression): Stage {
    compileCondition(condition, stage.columns, this.context.functions)
    return { ...stage, step: { kind: 'filter', input: stage.step, condition } }
  }

  /** The key stays, and `key` of the result names the new columns that have it. */
  project(stage: Stage, columns: readonly Computed[]): Stage {
    const renamed = (expressions: readonly Expression[]): Expression[] =>
      expressions.flatMap((old) =>
        columns
          .filter(({ expression }) => isSameExpression(expression, old))
          .map(({ name }) => reference(name)),
      )
    return {
      ...stage,
      step: { kind: 'project', input: stage.step, columns },
      columns: columns.map(({ name, expression }) => ({
        name,
        type: this.typeOf(expression, stage),
      })),
      key: stage.key.map(({ type, equals, options }) => ({
        type,
        equals: renamed(equals),
        options: renamed(options),
      })),
    }
  }
}

/** One expression is compared with many. */
const texts = new WeakMap<Expression, string>()

function textOf(expression: Expression): string {
  let text = texts.get(expression)
  if (text === undefined) texts.set(expression, (text = printExpression(expression)))
  return text
}

export function isSameExpression(left: Expression, right: Expression): boolean {
  return textOf(left) === textOf(right)
}

/** Whether the records have exactly these expressions as their key. */
export function isKeyedBy({ key }: Stage, expressions: readonly Expression[]): boolean {
  return (
    key.length === expressions.length &&
    expressions.every((expression, index) =>
      key[index]?.equals.some((equal) => isSameExpression(equal, expression)),
    )
  )
}

function containsMap(type: SqlType): boolean {
  if (type.kind === 'ARRAY') return containsMap(type.item)
  if (type.kind === 'STRUCT') return type.fields.some((field) => containsMap(field.type))
  return type.kind === 'MAP'
}
