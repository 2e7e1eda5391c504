// The grammar is LL(1), so Chevrotain has little to compute at the start. Where a keyword could
// also be a name, a GATE looks further ahead, and the first alternative that fits is taken.
//
// Chevrotain runs each rule once with dummy tokens to record it. So code that can throw, or that
// uses the result of another rule, stands in an ACTION.
import { EmbeddedActionsParser, getLookaheadPaths, tokenMatcher } from 'chevrotain'
import type { ILookaheadStrategy, IOrAlt, IToken, LookaheadProductionType } from 'chevrotain'
import type { ParserMethod, Rule, TokenType } from 'chevrotain'
import { SqlError } from '../../sql-error.ts'
import type { Position } from '../../sql-error.ts'
import { partsOf } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import { fixedToken, isToken, NAMES, positionOf, readName, Text } from '../tokens.ts'
import { unquote, VOCABULARY } from '../tokens.ts'

/** How deep parentheses, calls, types and subqueries can be nested. */
const MAX_NESTING = 64

/** Types that are defined by each other could otherwise fill the memory. */
const MAX_TYPE_NODES = 100_000

export type GrammarRule<Result> = ParserMethod<[], Result>

/** Notes which tokens each decision would have taken. Errors and completion are made of that. */
const NOTING_LOOKAHEAD: ILookaheadStrategy = {
  validate: () => [],
  buildLookaheadForAlternation({ rule, prodOccurrence }) {
    const choices = firstTokens(rule, prodOccurrence, 'Alternation')
    return function (this: BaseGrammar, alternatives) {
      const index = choices().findIndex(
        (types, choice) => this.sees(types) && (alternatives?.[choice]?.GATE?.call(this) ?? true),
      )
      return index === -1 ? undefined : index
    }
  },
  buildLookaheadForOptional({ rule, prodOccurrence, prodType }) {
    const choices = firstTokens(rule, prodOccurrence, prodType)
    return function (this: BaseGrammar) {
      return this.sees(choices()[0] ?? [])
    }
  },
}

/** The tokens with which each choice of a decision begins. They are computed at the first use. */
function firstTokens(
  rule: Rule,
  occurrence: number,
  prodType: LookaheadProductionType,
): () => TokenType[][] {
  let choices: TokenType[][] | undefined
  return () =>
    (choices ??= getLookaheadPaths({ rule, occurrence, prodType, maxLookahead: 1 }).map((paths) =>
      paths.flat(),
    ))
}

/** Chevrotain tells the options of a rule apart by numbers up to 255. OPTION9 has 9. */
const OPTION_NUMBERS = new Map(VOCABULARY.map((type, index) => [type, index + 10]))

/** The steps that the rules are written with. */
export class BaseGrammar extends EmbeddedActionsParser {
  /** The token types that were tried at the last two tokens that the parser has looked at. */
  readonly tried = new Map<IToken, (readonly TokenType[])[]>()
  protected text = ''
  protected types: ReadonlyMap<string, SqlType> = new Map()
  #depth = 0
  #typeNodes = 0

  constructor() {
    super(VOCABULARY, { lookaheadStrategy: NOTING_LOOKAHEAD, skipValidations: true })
  }

  /** Prepares for the tokens of `text`, in which `types` are the names of CREATE TYPE. */
  begin(text: string, tokens: IToken[], types: ReadonlyMap<string, SqlType>): void {
    this.input = tokens
    this.text = text
    this.types = types
    this.#depth = 0
    this.#typeNodes = 0
    this.tried.clear()
  }

  /** Whether the next token has one of the types. */
  sees(types: readonly TokenType[]): boolean {
    const token = this.LA(1)
    const lists = this.tried.get(token) ?? []
    lists.push(types)
    this.tried.set(token, lists)
    const [oldest] = this.tried.keys()
    if (this.tried.size > 2 && oldest) this.tried.delete(oldest)
    return types.some((type) => tokenMatcher(token, type))
  }

  protected token(type: TokenType): IToken {
    this.ACTION(() => this.sees([type]))
    return this.CONSUME(type)
  }

  /** Consumes keywords and symbols, such as `GROUP BY`. */
  protected take(phrase: string): void {
    for (const word of phrase.split(' ')) this.token(fixedToken(word))
  }

  /** If the phrase follows, consumes it and returns what `read` makes of the rest. */
  protected after<Result>(
    phrase: string,
    read: () => Result,
    gate = (): boolean => true,
  ): Result | undefined {
    const [first = ''] = phrase.split(' ')
    const DEF = (): Result => {
      this.take(phrase)
      return read()
    }
    return this.option(OPTION_NUMBERS.get(fixedToken(first)) ?? 0, { GATE: gate, DEF })
  }

  /** Consumes the phrase if it follows. */
  protected has(phrase: string, gate?: () => boolean): boolean {
    return this.after(phrase, () => true, gate) ?? false
  }

  /** An alternative that begins with a phrase. */
  protected on<Result>(phrase: string, read: () => Result, gate?: () => boolean): IOrAlt<Result> {
    const ALT = (): Result => {
      this.take(phrase)
      return read()
    }
    return gate ? { GATE: gate, ALT } : { ALT }
  }

  /** OR, with the type that all its alternatives return. */
  protected either<Result>(alternatives: IOrAlt<Result>[]): Result {
    return this.OR(alternatives)
  }

  /** Consumes one of the phrases and returns it. A rule can use this once. */
  protected oneOf<const Phrase extends string>(...phrases: Phrase[]): Phrase {
    return this.OR9(phrases.map((phrase) => this.on(phrase, () => phrase)))
  }

  /** One or more items with commas between them. A rule can use this once. */
  protected list<Item>(read: () => Item): Item[] {
    const items = [read()]
    this.MANY9(() => {
      this.take(',')
      items.push(read())
    })
    return items
  }

  protected enclosed<Result>(open: string, read: () => Result, close: string): Result {
    this.take(open)
    const result = read()
    this.take(close)
    return result
  }

  protected parenthesized<Result>(read: () => Result): Result {
    return this.enclosed('(', read, ')')
  }

  protected name(meaning: keyof typeof NAMES): string {
    const at = this.here()
    const name = readName(this.token(NAMES[meaning]))
    if (name !== '') return name
    throw new SqlError('A name cannot be empty.', { at, suggestion: "An empty string is ''." })
  }

  protected string(): string {
    return unquote(this.token(Text))
  }

  /** The position of the next token. */
  protected here(): Position {
    return positionOf(this.LA(1))
  }

  /** Whether the token after the next one is one of these. */
  protected isSecond(...texts: string[]): boolean {
    return isToken(this.LA(2), ...texts)
  }

  /** Every cycle of rules passes through here, so that no statement can overflow the stack. */
  protected nested<Result>(read: () => Result): Result {
    if (++this.#depth > MAX_NESTING) {
      throw new SqlError(`The statement is nested more than ${MAX_NESTING} levels deep.`, {
        at: this.here(),
        suggestion: 'Split it into several statements.',
      })
    }
    const result = read()
    this.#depth--
    return result
  }

  /** Applies the limits to a type that has a name, as if it were written out. */
  protected countType(type: SqlType): void {
    if (++this.#typeNodes > MAX_TYPE_NODES) {
      throw new SqlError(`The types of the statement have more than ${MAX_TYPE_NODES} parts.`, {
        at: this.here(),
        suggestion: 'Declare only the fields that you need.',
      })
    }
    for (const part of partsOf(type)) this.nested(() => this.countType(part))
  }
}

type Present<Fields> = { [Key in keyof Fields]?: Exclude<Fields[Key], undefined> }

/** Leaves out the fields that are undefined. */
export function present<Fields extends object>(fields: Fields): Present<Fields> {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined)
  return Object.fromEntries(entries) as Present<Fields>
}
