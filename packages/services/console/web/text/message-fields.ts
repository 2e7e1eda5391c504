import type { Message } from '../data/api.ts'
import { tokenize } from './json.ts'

/**
 * The fields of a message by their paths: `key.id`, `value.customer.name`, `headers.trace`. An array
 * is one field. Numbers keep their digits.
 */
export function fieldsOf({ key, value, headers }: Message): Map<string, string> {
  const fields = new Map<string, string>()
  for (const [part, payload] of Object.entries({ key, value }))
    if (payload?.isJson || payload?.isShortened) addJsonFields(fields, part, payload.text)
  for (const header of headers) fields.set(`headers.${header.key}`, header.value ?? 'null')
  return fields
}

/** The text may be cut off. */
function addJsonFields(fields: Map<string, string>, root: string, json: string): void {
  const tokens = tokenize(json)
    .map(({ text }) => text)
    .filter((text) => text.trim() !== '')
  if (tokens[0] !== '{') return
  const parents: string[] = []
  let path = root
  for (let at = 0; at < tokens.length; at++) {
    const token = tokens[at] ?? ''
    if (token === '{') parents.push(path)
    else if (token === '}') parents.pop()
    else if (tokens[at + 1] === ':') path = `${parents.at(-1)}.${unquoted(token)}`
    else if (token === '[') {
      const end = endOfArray(tokens, at)
      fields.set(path, tokens.slice(at, end + 1).join(''))
      at = end
    } else if (token !== ':' && token !== ',') fields.set(path, unquoted(token))
  }
}

function endOfArray(tokens: readonly string[], start: number): number {
  let [at, depth] = [start, 1]
  while (depth > 0 && ++at < tokens.length)
    depth += Number(tokens[at] === '[') - Number(tokens[at] === ']')
  return at
}

function unquoted(token: string): string {
  try {
    return token.startsWith('"') ? JSON.parse(token) : token
  } catch {
    return token
  }
}
