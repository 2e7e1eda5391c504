import type { Field, SqlType } from '../../types/sql-type.ts'
import type { Literal, Located, TimeUnit } from '../expression.ts'
import { checkUnique, decimalType, durationMs, findTimeUnit, namedType } from '../literals.ts'
import { numberLiteral, UNIT_MS, wholeNumber } from '../literals.ts'
import { Numeral } from '../tokens.ts'
import { BaseGrammar } from './base.ts'
import type { GrammarRule } from './base.ts'

export const TIME_UNITS = Object.keys(UNIT_MS) as TimeUnit[]

/** Literals, durations and types. */
export class TypeGrammar extends BaseGrammar {
  protected readonly literal = this.RULE('literal', (): Literal => {
    const at = this.here()
    const literal = (type: Literal['type'], text: string): Literal => {
      return { kind: 'literal', type, text, at }
    }
    const number = (sign: string): Literal => {
      const { image } = this.token(Numeral)
      return this.ACTION(() => numberLiteral(sign + image, at))
    }
    return this.OR([
      { ALT: () => literal('STRING', this.string()) },
      { ALT: () => number('') },
      this.on('-', () => number('-')),
      this.on('TRUE', () => literal('BOOLEAN', 'true')),
      this.on('FALSE', () => literal('BOOLEAN', 'false')),
      this.on('NULL', () => literal('NULL', 'null')),
    ])
  })

  protected count(): number {
    const at = this.here()
    const { image } = this.token(Numeral)
    return this.ACTION(() => wholeNumber(image, at))
  }

  /** In milliseconds. */
  protected readonly duration = this.RULE('duration', (): number => {
    const at = this.here()
    const count = this.count()
    const word = this.oneOf(...TIME_UNITS, ...TIME_UNITS.map((unit) => unit.slice(0, -1)))
    return this.ACTION(() => durationMs(count, findTimeUnit(word) as TimeUnit, at))
  })

  readonly type: GrammarRule<SqlType> = this.RULE('type', (): SqlType => {
    const type = this.nested(() =>
      this.either<SqlType>([
        this.on('ARRAY', () => ({
          kind: 'ARRAY',
          item: this.enclosed('<', () => this.SUBRULE(this.type), '>'),
        })),
        this.on('MAP', () => this.enclosed('<', () => this.#mapType(), '>')),
        this.on('STRUCT', () => ({ kind: 'STRUCT', fields: this.SUBRULE(this.#structFields) })),
        this.on('DECIMAL', () => this.parenthesized(() => this.#decimalType())),
        { ALT: () => this.SUBRULE(this.#namedType) },
      ]),
    )
    return this.has('ARRAY') ? { kind: 'ARRAY', item: type } : type
  })

  #mapType(): SqlType {
    const key = this.SUBRULE(this.type)
    this.take(',')
    return { kind: 'MAP', key, value: this.SUBRULE(this.type) }
  }

  #decimalType(): SqlType {
    const at = this.here()
    const precision = this.count()
    this.take(',')
    const scale = this.count()
    return this.ACTION(() => decimalType(precision, scale, at))
  }

  readonly #structFields = this.RULE('structFields', (): Field[] => {
    const field = (): Field & Located => ({
      at: this.here(),
      name: this.name('new'),
      type: this.SUBRULE(this.type),
    })
    const fields = this.either<(Field & Located)[]>([
      this.on('<>', () => []),
      { ALT: () => this.enclosed('<', () => this.OPTION(() => this.list(field)) ?? [], '>') },
    ])
    return this.ACTION(() => {
      checkUnique(fields, 'field')
      return fields.map(({ name, type }) => ({ name, type }))
    })
  })

  readonly #namedType = this.RULE('namedType', (): SqlType => {
    const at = this.here()
    const name = this.name('type')
    const type = this.ACTION(() => namedType(name, this.types, at))
    this.ACTION(() => this.countType(type))
    // VARCHAR(20) and VARCHAR(STRING) are both STRING, as in ksqlDB.
    const length = (): void => {
      const isString = (): boolean => this.LA(1).image.toUpperCase() === 'STRING'
      this.OR([{ ALT: () => this.count() }, { GATE: isString, ALT: () => this.name('new') }])
      this.take(')')
    }
    this.after('(', length, () => type.kind === 'STRING')
    return type
  })
}
