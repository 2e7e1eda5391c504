import { ConfigError } from '@samsa/client'
import { DEAD_LETTER_SUFFIX, nearestName } from '@samsa/stdx'

/** The keys `mask.NAME.*` (docs/operate/console-server.md). */
export interface MaskRule {
  readonly name: string
  readonly topics: RegExp
  /**
   * Also matches the usual names of mirrors, dead letter topics, retry topics and delay queues of
   * `topics`.
   */
  readonly copies: RegExp
  /** Topics that do not count as derived from `topics`. */
  readonly except: RegExp | undefined
  /** Names of fields at any depth, and of headers. Undefined hides everything. */
  readonly fields: RegExp | undefined
  /** `mask` keeps the shape: `Xxx nnn`. */
  readonly action: (typeof ACTIONS)[number]
}

const ACTIONS = ['replace', 'mask', 'remove'] as const
const KEY = /^mask\.([^.]+)\.(?:topics|except|fields|action)$/
const COPY_SUFFIX = `${DEAD_LETTER_SUFFIX}|[-._]retry(?:[-._]\\d+)*|\\.delayed(?:\\.refused)?`

export function isMaskKey(key: string): boolean {
  return key.startsWith('mask.')
}

/**
 * Reads the keys that begin with `mask.`. Throws a ConfigError, also for an unknown one: a misspelt
 * mask must not show the data.
 */
export function readMaskRules(properties: ReadonlyMap<string, string>): MaskRule[] {
  const names = [...properties.keys()]
    .filter(isMaskKey)
    .map((key) => KEY.exec(key)?.[1] ?? unknown(key))
  return Array.from(new Set(names), (name) => {
    const text = (part: string): string | undefined =>
      properties.get(`mask.${name}.${part}`)?.trim() || undefined
    const [topics, except, fields, given = 'replace'] = [
      'topics',
      'except',
      'fields',
      'action',
    ].map(text)
    if (topics === undefined)
      throw new ConfigError(
        `mask.${name}.topics`,
        `A mask needs the configuration mask.${name}.topics`,
      )
    const action = ACTIONS.find((known) => known === given.toLowerCase())
    const key = `mask.${name}.action`
    if (action === undefined)
      throw new ConfigError(
        key,
        `Invalid value ${given} for configuration ${key}: expected ${ACTIONS.join(' or ')}`,
      )
    return {
      name,
      topics: namePattern(topics),
      copies: new RegExp(`(?:^|\\.)${alternatives(topics)}(?:${COPY_SUFFIX})*$`),
      except: except === undefined ? undefined : namePattern(except),
      // SQL has names in upper case, and the flag does not take SS for ß.
      fields:
        fields === undefined ? undefined : namePattern(`${fields},${fields.toUpperCase()}`, 'i'),
      action,
    }
  })
}

/** Matches the names of a list with commas, in which `*` stands for any text. */
export function namePattern(list: string, flags = ''): RegExp {
  return new RegExp(`^${alternatives(list)}$`, `s${flags}`)
}

function alternatives(list: string): string {
  const names = list
    .split(',')
    .map((name) => name.trim().replace(/\W/g, (sign) => (sign === '*' ? '.*' : `\\${sign}`)))
  return `(?:${names.join('|')})`
}

function unknown(key: string): never {
  const nearest = nearestName(
    key,
    ['topics', 'except', 'fields', 'action'].map((part) => `mask.${key.split('.')[1]}.${part}`),
  )
  throw new ConfigError(
    key,
    `There is no configuration ${key}${nearest === undefined ? '' : `. Did you mean ${nearest}?`}`,
  )
}
