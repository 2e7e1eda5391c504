import { ServiceSettings } from '@samsa/service-kit'
import { ConfigError, nonEmpty, oneOf } from '@samsa/service-kit/settings'
import { DEAD_LETTER_SUFFIX } from '@samsa/stdx'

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
  readonly action: typeof maskKeys.action.initial
}

/** The keys after `mask.NAME.`. */
export const maskKeys = {
  topics: nonEmpty('The names of the topics. Required.'),
  except: nonEmpty('The names of topics that do not count as derived from them.'),
  fields: nonEmpty('The names of fields and headers. Without it everything is hidden.'),
  action: oneOf('replace', ['replace', 'mask', 'remove'], 'What happens to these fields.'),
}

const COPY_SUFFIX = `${DEAD_LETTER_SUFFIX}|[-._]retry(?:[-._]\\d+)*|\\.delayed(?:\\.refused)?`

export function isMaskKey(key: string): boolean {
  return key.startsWith('mask.')
}

/**
 * Reads the keys that begin with `mask.`. Throws a ConfigError, also for an unknown one: a misspelt
 * mask must not show the data.
 */
export function readMaskRules(properties: ReadonlyMap<string, string>): MaskRule[] {
  const settings = new ServiceSettings([...properties].filter(([key]) => isMaskKey(key)))
  const rules = settings
    .namesAfter('mask.')
    .map((name) => ({ name, ...settings.read(maskKeys, `mask.${name}.`) }))
  settings.rejectUnread()
  return rules.map(({ name, topics, except, fields, action }) => {
    if (topics === undefined)
      throw new ConfigError(
        `mask.${name}.topics`,
        `A mask needs the configuration mask.${name}.topics`,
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
