import { isPlainObject } from '@samsa/stdx'
import { printJson } from '@samsa/values'
import type { MaskRule } from './rules.ts'

interface Header {
  key: string
  value: string | null
}

export const HIDDEN = '********'
const MAX_DEPTH = 100
/** The headers of failures that can quote the record. */
const ERROR_TEXT =
  /^samsa-error(-message|-stack)?$|^(delay|samsa-reply)-error$|^kafka_nest-err$|^springDeserializerException|^(__\w+\.errors\.|kafka_(dlt-)?(key-)?exception-).*(message|stacktrace)$/

/**
 * Masks a decoded key or value; undefined stands for one that could not be decoded. Content without
 * fields could contain a masked one, so it becomes `HIDDEN`. Only a key that is a string or a
 * number stays.
 */
export function maskData(
  rules: readonly MaskRule[],
  data: unknown,
  part: 'key' | 'value',
): unknown {
  if (data === undefined || rules.some(({ fields }) => fields?.test(`$${part}`) ?? true))
    return HIDDEN
  if (isPlainObject(data) || Array.isArray(data)) return maskFields(rules, data, 0)
  return part === 'key' && !(typeof data === 'string' && data.includes('{')) ? data : HIDDEN
}

export function maskHeaders(rules: readonly MaskRule[], headers: readonly Header[]): Header[] {
  return headers.flatMap((header) => {
    const { key, value } = header
    const action = ERROR_TEXT.test(key) ? 'replace' : actionFor(rules, key)
    if (action === undefined) return [header]
    return action === 'remove' ? [] : [{ key, value: substitute(action, value) }]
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
      return action === 'remove'
        ? []
        : [[name, action === undefined ? inner : substitute(action, inner)]]
    }),
  )
}

/** What the first rule for a field does to it; undefined if there is none. */
export function actionFor(
  rules: readonly MaskRule[],
  name: string,
): MaskRule['action'] | undefined {
  return rules.find(({ fields }) => fields?.test(name) ?? true)?.action
}

/** The string that is shown in place of a value. */
export function substitute(action: 'replace' | 'mask', value: unknown): string {
  if (action === 'replace') return HIDDEN
  const text = typeof value === 'string' ? value : printJson(value)
  return text.replace(/(\p{Lu})|(\p{N})|[^\p{P}\s]/gu, (_all, upper, digit) =>
    upper ? 'X' : digit ? 'n' : 'x',
  )
}
