import { isPlainObject, printJson } from '@samsa/stdx'
import type { Header } from '../api/api.ts'
import { Content } from './formats.ts'

export interface MaskRule {
  readonly topics: RegExp
  /** Names of fields at any depth, and of headers. Undefined hides everything. */
  readonly fields: RegExp | undefined
  /** `mask` keeps the shape: `Xxx nnn`. */
  readonly action: 'replace' | 'mask' | 'remove'
}

export const HIDDEN = '********'
const MAX_DEPTH = 100
/** The headers of dead letters that can quote the record. */
const ERROR_TEXT = /^samsa-error(-message|-stack)?$|^(__\w+\.errors\.|kafka_(dlt-)?(key-)?exception-).*(message|stacktrace)$/

/** Content without fields could contain a masked one, so it is hidden as a whole. Only a key that is a text or a number stays. */
export function maskContent(rules: readonly MaskRule[], content: Content, part: 'key' | 'value'): Content {
  const { data, format, facts } = content
  const hidden = new Content('string', HIDDEN).with({ ...(facts?.isOverLimit && facts), isMasked: true })
  if (facts?.error !== undefined || rules.some(({ fields }) => fields?.test(`$${part}`) ?? true)) return hidden
  if (isPlainObject(data) || Array.isArray(data))
    return new Content(format, undefined, maskFields(rules, data, 0)).with({ ...facts, isMasked: true })
  return part === 'key' && format !== 'hex' && !content.text.includes('{') ? content : hidden
}

export function maskHeaders(rules: readonly MaskRule[], headers: readonly Header[]): Header[] {
  return headers.flatMap(({ key, value }) => {
    const action = ERROR_TEXT.test(key) ? 'replace' : actionFor(rules, key)
    return action === 'remove' ? [] : [{ key, value: action === undefined ? value : substitute(action, value) }]
  })
}

function maskFields(rules: readonly MaskRule[], data: unknown, depth: number): unknown {
  if (depth > MAX_DEPTH) return HIDDEN
  if (Array.isArray(data)) return data.map((item) => maskFields(rules, item, depth + 1))
  if (!isPlainObject(data)) return data
  return Object.fromEntries(
    Object.entries(data).flatMap(([name, value]) => {
      const action = actionFor(rules, name)
      const inner = maskFields(rules, value, depth + 1)
      return action === 'remove' ? [] : [[name, action === undefined ? inner : substitute(action, inner)]]
    }),
  )
}

function actionFor(rules: readonly MaskRule[], name: string): MaskRule['action'] | undefined {
  return rules.find(({ fields }) => fields?.test(name) ?? true)?.action
}

function substitute(action: 'replace' | 'mask', value: unknown): string {
  if (action === 'replace') return HIDDEN
  const text = typeof value === 'string' ? value : printJson(value)
  return text.replace(/(\p{Lu})|(\p{N})|[^\p{P}\s]/gu, (_all, upper, digit) => (upper ? 'X' : digit ? 'n' : 'x'))
}
