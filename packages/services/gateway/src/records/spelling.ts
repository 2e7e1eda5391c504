// `JSON.parse` turns 1.10 into 1.1, and moves names such as "2" to the front. Both change the bytes
// of a record, and with those of a key its partition.
import { rejectWith } from '@samsa/http'
import { JsonScanner } from '@samsa/values/json'

/** JSON with its names in their order, and its numbers as they were written. */
export type Spelled = null | boolean | string | Digits | Spelled[] | Map<string, Spelled>

interface Digits {
  readonly text: string
}

/** The records of a message that is valid JSON. */
export function parseSpelled(text: string): Spelled[] {
  try {
    const scanner = JsonScanner.of(text, { maxDepth: 1000 })
    const message = scanner.tree<Digits>(() => ({ text: scanner.numberText() }))
    return Array.isArray(message) ? message : [message]
  } catch {
    return rejectWith(400, 'The message is nested too deeply')
  }
}

/** Null if it is missing. */
export function memberOf(node: Spelled | undefined, name: string): Spelled {
  return node instanceof Map ? (node.get(name) ?? null) : null
}

/** Without white space. */
export function printSpelled(node: Spelled): string {
  if (node === null || typeof node !== 'object') return JSON.stringify(node)
  if (Array.isArray(node)) return `[${node.map(printSpelled).join()}]`
  if (!(node instanceof Map)) return node.text
  const members = Array.from(
    node,
    ([name, item]) => `${JSON.stringify(name)}:${printSpelled(item)}`,
  )
  return `{${members.join()}}`
}
