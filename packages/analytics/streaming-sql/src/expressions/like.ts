import { spendOn } from '../time-limit.ts'

/**
 * Compiles a pattern of LIKE, in which `%` is any text and `_` any character. Throws if it ends
 * with the escape character.
 *
 * Each piece between two `%` is matched at its first place after the piece before it. That is
 * never the wrong choice, so nothing is tried again, whatever the number of pieces.
 */
export function likeMatcher(pattern: string, escape?: string): (text: string) => boolean {
  const sources = ['^']
  let isEscaped = false
  for (const character of pattern) {
    const isSpecial: boolean = !isEscaped
    isEscaped = isSpecial && character === escape
    if (isEscaped) continue
    if (isSpecial && character === '%') sources.push('')
    else sources[sources.length - 1] += isSpecial && character === '_' ? '.' : quote(character)
  }
  if (isEscaped) throw new RangeError(`The pattern '${pattern}' ends with its escape character.`)
  sources[sources.length - 1] += '$'
  const pieces = sources
    .filter((source) => !['', '^', '$'].includes(source))
    .map((source) => new RegExp(source, 'gsu'))
  const matches = (text: string): boolean => {
    let position = 0
    for (const piece of pieces) {
      piece.lastIndex = position
      if (!piece.test(text)) return false
      position = piece.lastIndex
    }
    return true
  }
  return (text) => spendOn(text.length * pattern.length, () => matches(text))
}

function quote(character: string): string {
  return `\\u{${character.codePointAt(0)!.toString(16)}}`
}
