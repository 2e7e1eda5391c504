// JSON inside strings. `JSON.parse` alone would round numbers, and move keys such as "2" forward.
import { checkJsonSize, MAX_PROCESSED_ELEMENTS } from '@samsa/values'

/** A string, number, boolean or null is its JSON text. */
export type JsonTree = string | JsonTree[] | Map<string, JsonTree>

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[[\]{}]|[^\s,:[\]{}]+/g

/** `JSON.parse` with limits. Its error does not quote the text. */
export function parsePlain(text: string): unknown {
  checkJsonSize(text, MAX_PROCESSED_ELEMENTS)
  try {
    return JSON.parse(text)
  } catch {
    throw new SyntaxError('The text is not valid JSON.')
  }
}

/** Like ksqlDB, it ignores what follows an object or array. */
function tokensOfFirstValue(text: string): string[] {
  checkJsonSize(text, MAX_PROCESSED_ELEMENTS)
  const tokens: string[] = []
  let depth = 0
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    tokens.push(token)
    if (token === '[' || token === '{') depth++
    else if ((token === ']' || token === '}') && --depth === 0) {
      parsePlain(text.slice(0, index + 1))
      return tokens
    }
  }
  parsePlain(text)
  return tokens
}

/** Returns undefined for a blank text, and throws for other text that is not JSON. */
export function parseTree(text: string): JsonTree | undefined {
  if (text.trim() === '') return undefined
  const tokens = tokensOfFirstValue(text)
  let at = 0
  function read(): JsonTree {
    const token = tokens[at++] ?? ''
    if (token !== '[' && token !== '{') return token
    const tree = token === '[' ? ([] as JsonTree[]) : new Map<string, JsonTree>()
    while (tokens[at] !== ']' && tokens[at] !== '}')
      if (Array.isArray(tree)) tree.push(read())
      else tree.set(toText(read()), read())
    at++
    return tree
  }
  return read()
}

/** Prints JSON without white space. */
export function printTree(tree: JsonTree): string {
  if (typeof tree === 'string') return tree.includes('\\') ? JSON.stringify(toText(tree)) : tree
  if (Array.isArray(tree)) return `[${tree.map(printTree).join()}]`
  return `{${Array.from(tree, ([key, item]) => `${JSON.stringify(key)}:${printTree(item)}`).join()}}`
}

/** The content of a string, and the JSON of anything else. */
export function toText(tree: JsonTree): string {
  const isString = typeof tree === 'string' && tree.startsWith('"')
  return isString ? String(JSON.parse(tree)) : printTree(tree)
}
