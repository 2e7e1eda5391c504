// The words of an SQL statement. Parentheses become nested lists, so a parser can skip an
// expression as one token.

export interface Token {
  readonly kind: 'word' | 'name' | 'string' | 'symbol' | 'group'
  /** Without quotes and escapes. */
  readonly text: string
  readonly inside?: readonly Token[]
}

/**
 * Comments are skipped, but not the content of a versioned comment such as `/*!80000 INVISIBLE`.
 */
const TOKEN =
  /\s+|\/\*M?!\d*|\*\/|\/\*.*?\*\/|(?:--(?=\s)|#)[^\n]*|`((?:[^`]|``)*)`|('(?:[^'\\]|\\.|'')*'|"(?:[^"\\]|\\.|"")*")|((?<![\w`])\d*\.?\d+(?:e[+-]?\d+)?(?![\w$\P{ASCII}])|[\w$\P{ASCII}]+)|(.)/gisu

const escapes: Readonly<Record<string, string>> = {
  0: '\0',
  b: '\b',
  n: '\n',
  r: '\r',
  t: '\t',
  Z: '\u001a',
  '%': '\\%',
  _: '\\_',
}

function unquoted(literal: string): string {
  const quote = literal.charAt(0)
  const replace = (_match: string, letter?: string): string =>
    letter === undefined ? quote : (escapes[letter] ?? letter)
  return literal.slice(1, -1).replaceAll(new RegExp(`\\\\(.)|${quote}{2}`, 'gs'), replace)
}

/** Reads tokens from left to right. Its methods throw a SyntaxError. */
export class Tokens {
  readonly #tokens: readonly Token[]
  #at = 0

  private constructor(tokens: readonly Token[]) {
    this.#tokens = tokens
  }

  static of(sql: string, hasPlainBackslashes = false): Tokens {
    // Doubled, a backslash stands for itself in a string. A name has no escapes.
    const text = hasPlainBackslashes ? sql.replaceAll('\\', '\\\\') : sql
    const all: Token[] = []
    const open: Token[][] = []
    for (const [, name, string, word, symbol] of text.matchAll(TOKEN)) {
      const list = open.at(-1) ?? all
      const plain = hasPlainBackslashes ? name?.replaceAll('\\\\', '\\') : name
      if (plain !== undefined) list.push({ kind: 'name', text: plain.replaceAll('``', '`') })
      else if (string !== undefined) list.push({ kind: 'string', text: unquoted(string) })
      else if (word !== undefined) list.push({ kind: 'word', text: word })
      else if (symbol === '(') {
        const inside: Token[] = []
        list.push({ kind: 'group', text: '', inside })
        open.push(inside)
      } else if (symbol === ')') open.pop()
      else if (symbol !== undefined) list.push({ kind: 'symbol', text: symbol })
    }
    return new Tokens(all)
  }

  get isDone(): boolean {
    return this.#at >= this.#tokens.length
  }

  peek(): Token | undefined {
    return this.#tokens[this.#at]
  }

  next(): Token {
    const token = this.#tokens[this.#at++]
    if (!token) throw new SyntaxError('the statement ends too early')
    return token
  }

  /**
   * Returns the first of the phrases that comes next. They are keywords in capitals, or symbols.
   */
  sees(...phrases: string[]): string | undefined {
    const matches = (word: string, ahead: number): boolean => {
      const token = this.#tokens[this.#at + ahead]
      return (
        (token?.kind === 'word' || token?.kind === 'symbol') && token.text.toUpperCase() === word
      )
    }
    return phrases.find((phrase) => phrase.split(' ').every(matches))
  }

  /** Like `sees`, and moves past the phrase. */
  take(...phrases: string[]): string | undefined {
    const phrase = this.sees(...phrases)
    this.#at += phrase?.split(' ').length ?? 0
    return phrase
  }

  /** Moves past the next occurrence of a phrase, or to the end. */
  skipPast(...phrases: string[]): string | undefined {
    while (!this.isDone && !this.sees(...phrases)) this.#at++
    return this.take(...phrases)
  }

  /** An identifier. It may be in double quotes, as under `sql_mode=ANSI_QUOTES`. */
  name(): string {
    const { kind, text } = this.next()
    if (kind === 'group' || kind === 'symbol')
      throw new SyntaxError(`expected a name, but found "${text || '('}"`)
    return text
  }

  /** The items between the commas of the next token, if that is in parentheses. */
  list(): Tokens[] | undefined {
    const inside = this.peek()?.inside
    if (inside) this.#at++
    return inside && new Tokens(inside).clauses()
  }

  /** Splits the remaining tokens at commas. */
  clauses(): Tokens[] {
    const clauses: Token[][] = [[]]
    while (!this.isDone) {
      if (this.take(',')) clauses.push([])
      else clauses.at(-1)?.push(this.next())
    }
    return clauses.map((tokens) => new Tokens(tokens))
  }
}
