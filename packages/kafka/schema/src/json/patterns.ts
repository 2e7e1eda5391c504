const SPELLINGS: Readonly<Record<string, string>> = {
  '(?P<': '(?<',
  '\\A': '^',
  '\\Z': '$',
  '\\z': '$',
}

/** Translates the named groups and anchors of Python and Rust, as in the schemas of pydantic. */
export function respellPattern(pattern: string): string {
  return pattern.replace(/\\.|\(\?P</g, (token) => SPELLINGS[token] ?? token)
}

/** The classes of Rust's regex, which pydantic uses (Unicode Technical Standard 18, annex C). */
const UNICODE_CLASSES: Readonly<Record<string, string>> = {
  w: String.raw`\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\p{Join_Control}`,
  d: String.raw`\p{Nd}`,
}

/** Lets `\w` and `\d` match the letters and digits of all scripts. It needs the flag `u`. */
export function withUnicodeClasses(pattern: string): string {
  const widen = (escape: string): string => UNICODE_CLASSES[escape.slice(1)] ?? escape
  return pattern.replace(/\[(?:\\.|[^\]\\])*\]|\\./g, (token) => {
    if (token.startsWith('[')) return token.replace(/\\./g, widen)
    if (!/^\\[wd]$/i.test(token)) return token
    return `[${token === token.toLowerCase() ? '' : '^'}${widen(token.toLowerCase())}]`
  })
}
