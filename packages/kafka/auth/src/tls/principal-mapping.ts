import { TlsSettingsError } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { replacer, wholeMatch } from '@samsa/values/regex'

/** Returns the user name for the subject of a certificate; undefined if no rule applies. */
export type PrincipalMapping = (subject: string) => string | undefined

/** Text up to the next slash that is not escaped. */
const FIELD = String.raw`(?:[^\\/]|\\.)*`
const NEXT_RULE = new RegExp(
  String.raw`^(?:DEFAULT|RULE:(?<pattern>${FIELD})/(?<replacement>${FIELD})/(?<letters>[LU])?)?\s*(?:,\s*|$)`,
)

/**
 * Parses `ssl.principal.mapping.rules` (KIP-371): a list of `RULE:pattern/replacement/` with an
 * optional `L` or `U` for the case of the result, and `DEFAULT` for the subject itself. The first
 * rule whose pattern matches the whole subject applies. Throws a TlsSettingsError.
 */
export function parsePrincipalMapping(text: string): PrincipalMapping {
  const rules: PrincipalMapping[] = []
  for (let rest = text.trim(); rest !== '';) {
    const found = NEXT_RULE.exec(rest)
    if (found === null) throw invalid(rest, 'expected DEFAULT or RULE:pattern/replacement/[LU]')
    const { pattern, replacement = '', letters } = found.groups ?? {}
    if (pattern !== undefined) rules.push(compileRule(pattern, replacement, letters))
    else if (rest.startsWith('DEFAULT')) rules.push((subject) => subject)
    rest = rest.slice(found[0].length)
  }
  return (subject) =>
    rules
      .values()
      .map((rule) => rule(subject))
      .find((name) => name !== undefined)
}

function compileRule(
  pattern: string,
  replacement: string,
  letters: string | undefined,
): PrincipalMapping {
  const { whole, replace } = compile(pattern, replacement)
  return (subject) => {
    if (!whole.test(subject)) return undefined
    // As in Kafka, a reference to a group that does not exist stands for itself.
    const name = replace(subject, (token) => token)
    if (letters === undefined) return name
    return letters === 'L' ? name.toLowerCase() : name.toUpperCase()
  }
}

function compile(pattern: string, replacement: string) {
  try {
    return { whole: wholeMatch(pattern), replace: replacer(pattern, replacement) }
  } catch (error) {
    throw invalid(pattern, messageOf(error))
  }
}

function invalid(rule: string, reason: string): TlsSettingsError {
  return new TlsSettingsError(
    `Invalid rule in ssl.principal.mapping.rules at \`${rule}\`: ${reason}`,
  )
}
