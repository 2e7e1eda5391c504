// Generators such as TypeBox and Wikimedia's jsonschema-tools inline a schema with its `$id` at
// each use. Ajv rejects an identifier that occurs twice.
import { textAt } from '@samsa/values/json'
import type { JsonObject } from '@samsa/values/json'
import { absolute, listSubschemas, ROOT_URI } from './documents.ts'

/** The identifiers of the documents of one validator. */
export class UniqueIds {
  readonly #keyword: 'id' | '$id'
  readonly #seen = new Set<string>()
  #copies = 0

  constructor(keyword: 'id' | '$id') {
    this.#keyword = keyword
  }

  /**
   * Gives each repeated `$id` a query of its own, so relative references resolve as before. A
   * reference to the id means the copy that encloses it, or else the first one.
   */
  rename(
    node: JsonObject,
    enclosingUri = ROOT_URI,
    enclosingCopies: ReadonlyMap<string, string> = new Map(),
  ): void {
    const [address = '', anchor = ''] = (textAt(node, this.#keyword) ?? '').split('#')
    let uri = absolute(address, enclosingUri)
    let copies = enclosingCopies
    if (address !== '' && this.#isRepeated(uri)) {
      const query = `${address.includes('?') ? '&' : '?'}copy=${++this.#copies}`
      node.set(this.#keyword, address + query + (anchor && `#${anchor}`))
      copies = new Map(copies).set(uri, query)
      uri += query
    }
    if (address === '' && anchor !== '' && this.#isRepeated(`${uri}#${anchor}`))
      node.delete(this.#keyword)
    const named = textAt(node, '$anchor')
    if (named !== undefined && this.#isRepeated(`${uri}#${named}`)) node.delete('$anchor')

    const [target = '', fragment = ''] = (textAt(node, '$ref') ?? '').split('#')
    const query = target === '' ? undefined : copies.get(absolute(target, uri))
    if (query !== undefined) node.set('$ref', `${target}${query}#${fragment}`)
    for (const child of listSubschemas(node)) this.rename(child, uri, copies)
  }

  #isRepeated(uri: string): boolean {
    const isRepeated = this.#seen.has(uri)
    this.#seen.add(uri)
    return isRepeated
  }
}
