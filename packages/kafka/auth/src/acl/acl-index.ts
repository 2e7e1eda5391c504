import { AclCode, WILDCARD } from './acl.ts'
import type { Acl } from './acl.ts'
import { parseAddress, parseRange } from './address.ts'
import type { AddressRange } from './address.ts'

/** ACLs with their parsed hosts; undefined if the host is compared as text. */
export type Entries = Map<Acl, AddressRange | undefined>
export type EntriesByPrincipal = Map<string, Entries>

/**
 * The ACLs of one resource type. A lookup takes one step for each length that prefixes have,
 * however many ACLs there are.
 */
export class AclIndex {
  readonly byPrincipal: EntriesByPrincipal = new Map()
  readonly #literal = new Map<string, EntriesByPrincipal>()
  /** By the length of the prefix, then by the prefix. */
  readonly #prefixed = new Map<number, Map<string, EntriesByPrincipal>>()

  add(acl: Acl): void {
    const range = rangeOf(acl)
    inner(inner(this.#patternsFor(acl), acl.resourceName), acl.principal).set(acl, range)
    inner(this.byPrincipal, acl.principal).set(acl, range)
  }

  /** Removes the object that was added. */
  remove(acl: Acl): void {
    const patterns = this.#patternsFor(acl)
    const pattern = inner(patterns, acl.resourceName)
    for (const byPrincipal of [pattern, this.byPrincipal]) {
      byPrincipal.get(acl.principal)?.delete(acl)
      dropIfEmpty(byPrincipal, acl.principal)
    }
    dropIfEmpty(patterns, acl.resourceName)
    dropIfEmpty(this.#prefixed, acl.resourceName.length)
  }

  /** The ACLs of all patterns that apply to a resource: its name, its prefixes and the wildcard. */
  matching(name: string): EntriesByPrincipal[] {
    const found = [this.#literal.get(name)]
    for (const [length, patterns] of this.#prefixed)
      if (length <= name.length) found.push(patterns.get(name.slice(0, length)))
    found.push(this.#literal.get(WILDCARD))
    return found.filter((pattern) => pattern !== undefined)
  }

  #patternsFor({ patternType, resourceName }: Acl): Map<string, EntriesByPrincipal> {
    return patternType === AclCode.PREFIXED
      ? inner(this.#prefixed, resourceName.length)
      : this.#literal
  }
}

/** The address of a DENY entry counts as a range of one, so that it matches in any form. */
function rangeOf({ host, permissionType }: Acl): AddressRange | undefined {
  const address = permissionType === AclCode.DENY ? parseAddress(host) : undefined
  return address === undefined ? parseRange(host) : { address, prefixBits: 8 * address.length }
}

function inner<Key, InnerKey, Value>(
  outer: Map<Key, Map<InnerKey, Value>>,
  key: Key,
): Map<InnerKey, Value> {
  let map = outer.get(key)
  if (map === undefined) outer.set(key, (map = new Map()))
  return map
}

function dropIfEmpty<Key>(outer: Map<Key, { readonly size: number }>, key: Key): void {
  if (outer.get(key)?.size === 0) outer.delete(key)
}
