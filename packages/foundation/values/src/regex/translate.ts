// Reads a pattern of `java.util.regex` (Java 21), and writes one with the same meaning for
// JavaScript's flag u. All of Java's flags are compiled into it. Errors have Java's descriptions.
import { literal, property, range, shorthand } from './characters.ts'

export interface Translation {
  readonly source: string
  /** For each group that Java counts, from 0, its number in `source`. */
  readonly groups: readonly number[]
  /** Java's numbers of the named groups. */
  readonly names: ReadonlyMap<string, number>
  /**
   * Groups in a loop whose text can differ. Java keeps that of an earlier round if the last one
   * skips the group, and counts a last round that is empty.
   */
  readonly unreliable: ReadonlySet<number>
}

interface Part {
  readonly source: string
  readonly canBeEmpty: boolean
}

interface CharacterSet {
  readonly members: string
  readonly isNegated: boolean
}

const { raw } = String
const MAX_DEPTH = 300
const ANY = raw`[\s\S]`
const LINE_ENDS = raw`\n\r\x85\u{2028}\u{2029}`
const NOT_IN_CRLF = raw`(?!(?<=\r)\n)`
const CONTROLS: Readonly<Record<string, number>> = { t: 9, n: 10, f: 12, r: 13, a: 7, e: 27 }

const character = (source: string): Part => ({ source, canBeEmpty: false })
const assertion = (source: string): Part => ({ source: `(?:${source})`, canBeEmpty: true })
const bracketed = ({ members, isNegated }: CharacterSet): string =>
  `[${isNegated ? '^' : ''}${members}]`

/**
 * Throws a SyntaxError. With `hasPlainLines`, anchors need no lookaround, but are only right for a
 * text that is not empty, has no line ends other than `\n`, and does not end with one.
 */
export function translate(pattern: string, hasPlainLines = false): Translation {
  return new Translator(pattern, hasPlainLines).run()
}

class Translator {
  readonly #pattern: string
  readonly #hasPlainLines: boolean
  /** The pattern, with escapes in place of its quotations. */
  readonly #text: string
  readonly #names = new Map<string, number>()
  readonly #unreliable = new Set<number>()
  /** The groups that have matched whenever a match gets to `#at`. */
  readonly #matched: number[] = []
  #at = 0
  #flags = ''
  #depth = 0
  #groupCount = 0
  #atomicCount = 0
  #isBehind = false

  constructor(pattern: string, hasPlainLines: boolean) {
    this.#pattern = pattern
    this.#hasPlainLines = hasPlainLines
    const escape = (one: string): string => `\\x{${one.codePointAt(0)?.toString(16)}}`
    this.#text = pattern.replace(
      /\\Q(.*?)(?:\\E|$)|\\./gs,
      (token, quoted?: string) => quoted?.replace(/[^a-zA-Z]/gu, escape) ?? token,
    )
  }

  run(): Translation {
    const draft = this.#alternatives().source
    if (this.#at < this.#text.length) this.#reject("Unmatched closing ')'")
    const starts = ['(', ...(draft.match(/\((?!\?)|\(\?<[^=!]/g) ?? [])]
    const groups = starts.flatMap((start, group) => (start === '(?<$' ? [] : [group]))
    const source = draft.replace(
      /\\k<(\d+)>/g,
      (_all, group: string) => `\\${groups[Number(group)]}`,
    )
    return { source, groups, names: this.#names, unreliable: this.#unreliable }
  }

  #alternatives(): Part {
    const matchedCount = this.#matched.length
    let { source, canBeEmpty } = this.#sequence()
    while (this.#token(/\|/y)) {
      this.#matched.length = matchedCount
      const next = this.#sequence()
      this.#matched.length = matchedCount
      source += `|${next.source}`
      canBeEmpty ||= next.canBeEmpty
    }
    return { source, canBeEmpty }
  }

  #sequence(): Part {
    let source = ''
    let canBeEmpty = true
    while (!this.#token(/$|(?=[|)])/y)) {
      const flags = this.#token(/\(\?([idmsuxU]*)(?:-([idmsuxU]*))?\)/y)
      if (flags) this.#setFlags(flags)
      else {
        const part = this.#repeated()
        source += part.source
        canBeEmpty &&= part.canBeEmpty
      }
    }
    return { source, canBeEmpty }
  }

  #repeated(): Part {
    const matchedCount = this.#matched.length
    const firstGroup = this.#groupCount + 1
    const atom = this.#atom()
    const bounds = this.#bounds()
    if (bounds === undefined) return atom
    const [min, max] = bounds
    const mode = this.#token(/[?+]/y)?.[0]
    for (let group = firstGroup; max > 1 && group <= this.#groupCount; group++)
      if (atom.canBeEmpty || !this.#matched.includes(group)) this.#unreliable.add(group)
    if (min === 0) this.#matched.length = matchedCount
    // In a possessive loop, no round gives anything back to the next.
    const round = mode === '+' && min > 1 ? this.#atomic(atom.source) : atom.source
    let source = `${round}{${min},${max === Infinity ? '' : max}}${mode === '?' ? '?' : ''}`
    // JavaScript's ? would not let the atom match nothing.
    const isOptional = min === 0 && max === 1
    if (isOptional && atom.canBeEmpty)
      source = mode === '?' ? `(?:|${atom.source})` : `(?:${atom.source}|)`
    if (mode === '+') source = this.#atomic(source)
    return { source, canBeEmpty: atom.canBeEmpty || min === 0 }
  }

  #bounds(): [min: number, max: number] | undefined {
    const sign = this.#token(/[*+?{]/y)?.[0]
    if (sign === undefined) return undefined
    if (sign !== '{') return [sign === '+' ? 1 : 0, sign === '?' ? 1 : Infinity]
    const [least] = this.#take(/\d+/y) ?? this.#reject('Illegal repetition', 0)
    const most = this.#token(/,/y) ? this.#token(/\d+/y)?.[0] : least
    if (!this.#token(/\}/y)) this.#reject('Unclosed counted closure', 0)
    if (Number(most) < Number(least) || Number(most ?? least) >= 2 ** 31)
      this.#reject('Illegal repetition range')
    return [Number(least), Number(most ?? Infinity)]
  }

  /** A lookahead never gives back what it has matched. */
  #atomic(source: string): string {
    if (this.#isBehind) this.#unsupported('A possessive or atomic part in a lookbehind')
    const name = `<$${++this.#atomicCount}>`
    return `(?:(?=(?${name}${source}))\\k${name})`
  }

  #atom(): Part {
    const sign = this.#token(/[([.^$*+?]|\\[AzZbBRGXk1-9]|(?=\{)/y)?.[0]
    switch (sign) {
      case undefined:
        return character(this.#single())
      // Java repeats nothing here, as in `a{2}{3}`.
      case '':
        return assertion('')
      case '(':
        return this.#nested(() => this.#group())
      case '[':
        return character(this.#class())
      case '.':
        if (this.#has('s')) return character(ANY)
        return character(this.#has('d') ? raw`[^\n]` : `[^${LINE_ENDS}]`)
      case '^':
        return assertion(this.#has('m') ? this.#lineStart() : '^')
      case '$':
      case '\\Z':
        return assertion(this.#lineEnd(sign === '$' && this.#has('m')))
      case '\\A':
        return assertion('^')
      case '\\z':
        return assertion('$')
      case '\\b':
      case '\\B':
        return assertion(this.#wordBoundary(sign))
      case '\\R':
        return character(raw`(?:\r\n|[${shorthand('v', '')}])`)
      case '\\G':
      case '\\X':
        return this.#unsupported(sign)
      case '*':
      case '+':
      case '?':
        return this.#reject(`Dangling meta character '${sign}'`)
      default:
        return this.#reference(sign === '\\k' ? this.#namedGroup() : this.#numberedGroup(sign))
    }
  }

  #single(): string {
    const set = this.#namedSet()
    if (set !== undefined) return bracketed(set)
    const code = this.#code()
    return this.#has('i') ? `[${range(code, code, this.#flags)}]` : literal(code)
  }

  #lineStart(): string {
    if (this.#hasPlainLines) return '(?m:^)'
    return this.#has('d') ? raw`(?<![^\n])(?!$)` : `(?<![^${LINE_ENDS}])${NOT_IN_CRLF}(?!$)`
  }

  /** Also without the flag m, Java's `$` matches before a last line end. */
  #lineEnd(isAnyLine: boolean): string {
    if (this.#hasPlainLines) return isAnyLine ? '(?m:$)' : '$'
    const ending = this.#has('d') ? raw`\n` : raw`${NOT_IN_CRLF}(?:\r\n|[${LINE_ENDS}])`
    return `$|(?=${ending}${isAnyLine ? '' : '$'})`
  }

  #wordBoundary(sign: string): string {
    if (this.#take(/\{g\}/y)) this.#unsupported(`${sign}{g}`)
    if (!this.#has('U')) return sign
    const word = `[${shorthand('w', 'U')}]`
    return `(?${sign === '\\b' ? '=' : '!'}(?<=${word})(?!${word})|(?<!${word})${word})`
  }

  #group(): Part {
    const outer = { flags: this.#flags, isBehind: this.#isBehind, matched: this.#matched.length }
    const opening = this.#opening()
    const number = /^$|\w>$/.test(opening) ? ++this.#groupCount : undefined
    const isLookaround = /[=!]/.test(opening)
    if (isLookaround) this.#isBehind = opening.includes('<')
    const { source, canBeEmpty } = this.#alternatives()
    if (!this.#token(/\)/y)) this.#reject('Unclosed group', 0)
    this.#flags = outer.flags
    this.#isBehind = outer.isBehind
    if (number !== undefined) this.#matched.push(number)
    if (opening.endsWith('!')) this.#matched.length = outer.matched
    if (isLookaround) return assertion(`(${opening}${source})`)
    return { source: opening === '?>' ? this.#atomic(source) : `(${opening}${source})`, canBeEmpty }
  }

  /** What follows the parenthesis, such as `?=`. */
  #opening(): string {
    if (!this.#token(/\?/y)) return ''
    const kind = this.#take(/<?[=!]|>/y)
    if (kind) return `?${kind[0]}`
    if (this.#take(/</y)) {
      const name = this.#name()
      if (this.#names.has(name)) this.#reject(`Named capturing group <${name}> is already defined`)
      this.#names.set(name, this.#groupCount + 1)
      return `?<${name}>`
    }
    this.#setFlags(this.#take(/([idmsuxU]*)(?:-([idmsuxU]*))?/y)!)
    if (this.#take(/c/y)) this.#unsupported('The flag c')
    return this.#token(/:/y) ? '?:' : this.#reject('Unknown inline modifier', 0)
  }

  #name(): string {
    const [name] =
      this.#token(/[a-z][a-z\d]*/iy) ??
      this.#reject('capturing group name does not start with a Latin letter', 0)
    return this.#token(/>/y)
      ? name
      : this.#reject("named capturing group is missing trailing '>'", 0)
  }

  #namedGroup(): number {
    if (!this.#token(/</y)) this.#reject("\\k is not followed by '<' for named capturing group", 0)
    const name = this.#name()
    return this.#names.get(name) ?? this.#reject(`named capturing group <${name}> does not exist`)
  }

  /** With fewer than 12 groups, `\12` is the first group and a 2. */
  #numberedGroup(start: string): number {
    let group = Number(start[1])
    while (group * 10 + Number.parseInt(this.#text.charAt(this.#at)) <= this.#groupCount)
      group = group * 10 + Number(this.#text[this.#at++])
    return group
  }

  #reference(group: number): Part {
    // It would fail in Java, and match nothing in JavaScript.
    if (!this.#matched.includes(group) || this.#unreliable.has(group))
      this.#unsupported('A back reference to a group that a match can skip')
    return assertion(this.#has('i') ? `(?i:\\k<${group}>)` : `\\k<${group}>`)
  }

  /** Reads what follows a `[`. The result matches one character, in only one way. */
  #class(): string {
    const isNegated = this.#take(/\^/y) !== null
    let source = this.#union()
    while (this.#token(/&&/y)) {
      if (this.#token(/[&\]]/y)) this.#unsupported('&& without a right side')
      source = `(?:(?=${source})${this.#union()})`
    }
    this.#at++
    if (!isNegated) return source
    return /^\[[^^]/.test(source) ? `[^${source.slice(1)}` : `(?:(?!${source})${ANY})`
  }

  /** A `]` that comes first is a member. */
  #union(): string {
    if (this.#token(/&&/y)) this.#unsupported('&& without a left side')
    let members = ''
    const others: string[] = []
    do {
      if (this.#token(/$/y)) this.#reject('Unclosed character class')
      const set = this.#namedSet()
      if (set?.isNegated) others.push(bracketed(set))
      else if (set !== undefined) members += set.members
      else if (this.#token(/\[/y)) others.push(this.#nested(() => this.#class()))
      else members += this.#range()
    } while (!this.#token(/(?=\]|&&)/y))
    if (members !== '') others.push(`[${members}]`)
    return others.length === 1 ? others[0]! : `(?:(?=${others.join('|')})${ANY})`
  }

  #range(): string {
    const first = this.#code()
    if (!this.#token(/-(?![[\]])/y)) return range(first, first, this.#flags)
    const last = this.#token(/$|\\[dswh]/iy) ? -1 : this.#code()
    return last < first ? this.#reject('Illegal character range') : range(first, last, this.#flags)
  }

  #namedSet(): CharacterSet | undefined {
    const letter = this.#token(/\\([dswhvp])/iy)?.[1]
    if (letter === undefined) return undefined
    // These need no lookahead inside a class, so RE2 can run `[\s\S]` and `[\W_]`.
    if ('DWS'.includes(letter) && !this.#has('U')) {
      const members = letter === 'S' ? raw`\x00-\x08\x0e-\x1f!-\u{10ffff}` : `\\${letter}`
      return { members, isNegated: false }
    }
    const kind = letter.toLowerCase()
    const members = kind === 'p' ? this.#property() : shorthand(kind, this.#flags)
    return { members, isNegated: letter !== kind }
  }

  #property(): string {
    const [all, name = all] =
      this.#token(/\{([^}]*)\}|[^{]/y) ?? this.#reject('Unclosed character family')
    const members = property(name, this.#flags)
    if (members !== undefined) return members
    if (/^(I[ns]|java|bl\w+=)/.test(name)) this.#unsupported(`The property {${name}}`)
    return this.#reject(`Unknown character property name {${name}}`)
  }

  /** Reads a character, or the escape of one. */
  #code(): number {
    const [, backslash, sign = ''] = this.#token(/(\\?)(.?)/suy)!
    if (sign === '') this.#reject('Unescaped trailing backslash', 0)
    if (backslash === '' || !/[a-z\d]/i.test(sign)) return sign.codePointAt(0)!
    const digits = (form: RegExp, kind: string): string =>
      this.#take(form)?.[0] ?? this.#reject(`Illegal ${kind} escape sequence`, 0)
    switch (sign) {
      case '0':
        return Number.parseInt(digits(/[0-3][0-7]{2}|[0-7]{1,2}/y, 'octal'), 8)
      case 'c':
        return digits(/./suy, 'control').codePointAt(0)! ^ 64
      case 'x': {
        const hex = digits(/[\da-f]{2}|\{[\da-f]+\}/iy, 'hexadecimal').replace('{', '')
        const code = Number.parseInt(hex, 16)
        return code > 0x10_ffff ? this.#reject('Hexadecimal codepoint is too big') : code
      }
      case 'u': {
        const hex = digits(/d[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|[\da-f]{4}/iy, 'Unicode')
        const units = hex.split('\\u').map((unit) => Number.parseInt(unit, 16))
        return String.fromCharCode(...units).codePointAt(0)!
      }
      case 'N':
        return this.#unsupported('\\N')
      default:
        return CONTROLS[sign] ?? this.#reject('Illegal/unsupported escape sequence')
    }
  }

  #nested<Result>(read: () => Result): Result {
    if (++this.#depth > MAX_DEPTH) this.#unsupported(`Nesting deeper than ${MAX_DEPTH}`)
    const result = read()
    this.#depth--
    return result
  }

  /** The flag U includes u. */
  #setFlags([, added = '', removed = '']: RegExpExecArray): void {
    const flags = new Set(this.#flags + added.replace('U', 'Uu'))
    for (const flag of removed.replace('U', 'Uu')) flags.delete(flag)
    this.#flags = [...flags].join('')
  }

  #has(flag: string): boolean {
    return this.#flags.includes(flag)
  }

  /** Like `#take`, after the white space and comments that the flag x allows. */
  #token(form: RegExp): RegExpExecArray | null {
    if (this.#has('x')) this.#take(/(?:[ \t-\r]|#.*)*/y)
    return this.#take(form)
  }

  #take(form: RegExp): RegExpExecArray | null {
    form.lastIndex = this.#at
    const match = form.exec(this.#text)
    if (match !== null) this.#at = form.lastIndex
    return match
  }

  #unsupported(what: string): never {
    return this.#reject(`${what} is not supported`)
  }

  /** The message is that of PatternSyntaxException. */
  #reject(description: string, back = 1): never {
    const index = this.#at - back
    const near = index < 0 ? '' : ` near index ${index}`
    const mark = index >= 0 && index < this.#pattern.length ? `\n${' '.repeat(index)}^` : ''
    throw new SyntaxError(`${description}${near}\n${this.#pattern}${mark}`)
  }
}
