import { mapValues } from '@samsa/stdx'

import { tokenize } from './json.ts'

/** Also accepts the body of Connect's `POST /connectors`, which most guides show. */
export function parseConfig(json: string): Record<string, string> {
  JSON.parse(json)
  if (!json.trimStart().startsWith('{')) throw new Error('The configuration must be a JSON object.')
  const outer = membersOf(json)
  const config = outer['config']?.startsWith('{')
    ? { name: outer['name'] ?? '', ...membersOf(outer['config']) }
    : outer
  return mapValues(config, (text, key): string => {
    if (text === 'null') throw new Error(`${key} is null. Give it a value, or remove it.`)
    return text.startsWith('"') ? JSON.parse(text) : text
  })
}

/** The values of a valid object as JSON texts, because JSON.parse would round their numbers. */
function membersOf(json: string): Record<string, string> {
  const members: string[][] = []
  let depth = 0
  for (const { text } of tokenize(json.trim().slice(1, -1))) {
    if (text.trim() === '') continue
    if (members.length === 0) members.push([])
    if (depth === 0 && text === ',') members.push([])
    else members.at(-1)?.push(text)
    if (text === '{' || text === '[') depth++
    if (text === '}' || text === ']') depth--
  }
  return Object.fromEntries(
    members.map(([name = '', _colon, ...value]) => [JSON.parse(name), value.join('')]),
  )
}
