import { textAt } from '@samsa/values/json'
import type { JsonNode } from '@samsa/values/json'
import { qualify, scopeOf } from '../names.ts'

const NAMED_TYPES = new Set(['record', 'error', 'enum', 'fixed'])

/** A name with a dot is already a full name. A leading dot means no namespace. */
export function fullName(name: string, namespace: string): string {
  return name.includes('.') ? name.replace(/^\./, '') : qualify(namespace, name)
}

/**
 * As in Java, an alias with a leading dot keeps it inside a namespace, and then matches no name.
 */
export function aliasName(alias: string, namespace: string): string {
  return alias.startsWith('.') && namespace !== '' ? alias : fullName(alias, namespace)
}

/**
 * Returns the full names that a document defines and those that it may use, without checking it.
 */
export function avroNames(document: JsonNode): { defines: string[]; uses: string[] } {
  const defines: string[] = []
  const uses: string[] = []
  const visit = (node: JsonNode | undefined, namespace: string): void => {
    if (typeof node === 'string') uses.push(fullName(node, namespace))
    if (Array.isArray(node)) for (const branch of node) visit(branch, namespace)
    if (!(node instanceof Map)) return
    const type = textAt(node, 'type') ?? ''
    if (type === 'array' || type === 'map')
      return visit(node.get('items') ?? node.get('values'), namespace)
    if (!NAMED_TYPES.has(type)) return visit(node.get('type'), namespace)
    const written = textAt(node, 'name')
    if (written === undefined) return
    const name = fullName(written, textAt(node, 'namespace') ?? namespace)
    defines.push(name)
    for (const field of [node.get('fields')].flat())
      if (field instanceof Map) visit(field.get('type'), scopeOf(name))
  }
  visit(document, '')
  return { defines, uses }
}
