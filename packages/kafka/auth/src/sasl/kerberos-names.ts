import { messageOf, unlessThrown } from '@samsa/stdx'
import { replacer, wholeMatch } from '@samsa/values/regex'
import { SaslConfigError } from './jaas.ts'

/**
 * Takes the realm followed by the components of a principal. Returns undefined if the rule does not
 * apply.
 */
type Rule = (parts: readonly string[]) => string | undefined

const KEY = 'sasl.kerberos.principal.to.local.rules'
const PRINCIPAL = /^([^/@]+)(?:\/([^/@]+))?@([^/@]+)$/
const RULE = /^RULE:\[(\d+):([^\]]*)\](?:\(([^)]*)\))?(?:s\/([^/]*)\/([^/]*)\/(g)?)?\/?([LU])?$/

/**
 * Returns a function from a Kerberos principal (`alice/host@REALM`) to a user name, by the first of
 * the `auth_to_local` rules that applies. It returns undefined if none does, or if the result still
 * has a `/` or an `@`. Throws a SaslConfigError for a malformed rule.
 */
export function kerberosUserNames(
  ruleTexts: readonly string[],
  defaultRealm: string | undefined,
): (principal: string) => string | undefined {
  const ofDefaultRealm: Rule = ([realm, name]) => (realm === defaultRealm ? name : undefined)
  const rules = ruleTexts.map((text) => (text === 'DEFAULT' ? ofDefaultRealm : parseRule(text)))
  return (principal) => {
    const [, name, host, realm] = PRINCIPAL.exec(principal) ?? []
    if (realm === undefined) return undefined
    const parts = [realm, name, host].filter((part) => part !== undefined)
    const user = rules.map((rule) => rule(parts)).find((mapped) => mapped !== undefined)
    return user !== undefined && /^[^/@]+$/.test(user) ? user : undefined
  }
}

function parseRule(text: string): Rule {
  const invalid = new SaslConfigError(
    KEY,
    `expected DEFAULT or RULE:[n:format](regex)s/from/to/, not ${text}`,
  )
  const [, count, format = '', condition = '.*', from = '', to = '', flags = '', letterCase] =
    RULE.exec(text) ?? []
  const isBadReference = ([, index]: RegExpMatchArray): boolean =>
    index === '' || Number(index) > Number(count)
  if (count === undefined || format.matchAll(/\$(\d*)/g).some(isBadReference)) throw invalid
  let applies: RegExp
  let replace: (text: string) => string
  try {
    applies = wholeMatch(condition)
    replace = replacer(from, to, flags === 'g' ? Infinity : 1)
  } catch (error) {
    throw new SaslConfigError(KEY, `in ${text}: ${messageOf(error)}`)
  }
  return (parts) => {
    const base = format.replaceAll(/\$(\d+)/g, (_all, index: string) => parts[Number(index)] ?? '')
    if (parts.length - 1 !== Number(count) || !applies.test(base)) return undefined
    // As in Kafka, a reference to a group that does not exist fails the authentication.
    const user = unlessThrown(() => replace(base)) ?? ''
    if (letterCase === undefined) return user
    return letterCase === 'L' ? user.toLowerCase() : user.toUpperCase()
  }
}
