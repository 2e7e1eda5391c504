import { wholeMatch } from '@samsa/connect'

export type NameFilter = (name: string) => boolean

/** A regular expression of Java for whole names, in any case. Throws a SyntaxError. */
export function compilePattern(text: string): RegExp {
  const pattern = wholeMatch(text.trim())
  return new RegExp(pattern, `${pattern.flags}i`)
}

/**
 * Splits a list of regular expressions at the commas that are neither escaped nor part of a
 * quantifier.
 */
export function patternsOf(list: string): RegExp[] {
  const parts = list.split(/(?<!\\),(?!\d*\})/)
  return parts
    .filter((part) => part.trim() !== '')
    .map((part) => compilePattern(part.replaceAll('\\,', ',')))
}

export function matcherOf(list: string): NameFilter {
  const patterns = patternsOf(list)
  return (name) => patterns.some((pattern) => pattern.test(name))
}

/** An empty `include` list accepts all names. */
export function filterOf(include: string, exclude = ''): NameFilter {
  const [included, excluded] = [matcherOf(include || '(?s).*'), matcherOf(exclude)]
  return (name) => included(name) && !excluded(name)
}
