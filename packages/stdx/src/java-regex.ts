/**
 * Compiles a regular expression of Java with the flag `g`; throws a SyntaxError. In its strict mode JavaScript refuses syntax that only
 * Java has, instead of giving it another meaning. That mode allows fewer escapes.
 */
export function javaPattern(pattern: string): RegExp {
  const [, flags = '', body = ''] = /^(?:\(\?([is]+)\))?(.*)$/s.exec(pattern) ?? []
  const source = body.replace(/\\(\W|_)/g, (_all, literal: string) => `\\u{${literal.charCodeAt(0).toString(16)}}`)
  if (/\[[^\]]*&&/.test(source)) throw new SyntaxError('intersections of character classes are not supported')
  return new RegExp(source, `gu${flags}`)
}

/** Java writes `\$`, `$0` and `${name}` where JavaScript writes `$$`, `$&` and `$<name>`. */
export function javaReplacement(replacement: string): string {
  return replacement.replace(/\\(.)|\$\{(\w+)\}|\$0(?!\d)/g, (_all, literal?: string, group?: string) => {
    if (literal !== undefined) return literal === '$' ? '$$' : literal
    return group === undefined ? '$&' : `$<${group}>`
  })
}
