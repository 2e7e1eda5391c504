import { splitAt } from '@samsa/values/regex'
import type { Finder } from '@samsa/values/regex'

/** Java's `String.split`: empty parts at the end are dropped, unless the text has no separator. */
export function javaSplit(text: string, separator: string | RegExp | Finder): string[] {
  const parts =
    typeof separator === 'function' ? splitAt(text, separator(text)) : text.split(separator)
  return parts.length === 1 ? parts : parts.slice(0, parts.findLastIndex((part) => part !== '') + 1)
}
