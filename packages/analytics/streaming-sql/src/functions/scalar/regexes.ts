import { expandReplacement, splitAt } from '@samsa/values/regex'
import type { ScalarFunction } from '../definition.ts'
import { regex } from './regex-engine.ts'
import { checked, checkLength, scalar } from './scalar.ts'

function extractAll(
  pattern: string,
  text: string,
  group = 0,
  limit?: number,
): (string | null)[] | null {
  const compiled = regex(pattern)
  if (group < 0 || group > compiled.groupCount) return null
  return compiled.find(text, limit).map(({ groups }) => groups[group] ?? null)
}

function extract(pattern: string, text: string, group?: number): string | null {
  return extractAll(pattern, text, group, 1)?.[0] ?? null
}

function replace(text: string, pattern: string, replacement: string): string {
  let result = ''
  let from = 0
  for (const match of regex(pattern).find(text)) {
    result += text.slice(from, match.start) + expandReplacement(replacement, match)
    checkLength(result.length)
    from = match.end
  }
  return result + text.slice(from)
}

function split(text: string, pattern: string): string[] {
  const compiled = regex(pattern)
  const parts = splitAt(text, compiled.find(text))
  // Like Java's `split`, a pattern that matches nothing at all drops empty parts at the end.
  const dropsEmptyParts = text !== '' && compiled.find('', 1).length > 0
  return dropsEmptyParts ? parts.slice(0, parts.findLastIndex((part) => part !== '') + 1) : parts
}

export const REGEX_FUNCTIONS: readonly ScalarFunction[] = [
  scalar('REGEXP_EXTRACT', 'The first match of a regular expression, or a group of it.', {
    '(pattern STRING, text STRING) -> STRING': checked({ 0: regex }, extract),
    '(pattern STRING, text STRING, group INT) -> STRING': checked({ 0: regex }, extract),
  }),
  scalar('REGEXP_EXTRACT_ALL', 'All matches of a regular expression, or a group of each.', {
    '(pattern STRING, text STRING) -> ARRAY<STRING>': checked({ 0: regex }, extractAll),
    '(pattern STRING, text STRING, group INT) -> ARRAY<STRING>': checked({ 0: regex }, extractAll),
  }),
  scalar(
    'REGEXP_REPLACE',
    'Replaces all matches of a regular expression. In the replacement, $1 stands for the first group.',
    {
      '(text STRING, pattern STRING, replacement STRING) -> STRING': checked({ 1: regex }, replace),
    },
  ),
  scalar('REGEXP_SPLIT_TO_ARRAY', 'Splits at each match of a regular expression.', {
    '(text STRING, pattern STRING) -> ARRAY<STRING>': checked({ 1: regex }, split),
  }),
]
