// The topics of the source.

/** Reads `topic.namespace.map`. Throws a SyntaxError. */
export function parseNamespaceMap(text: string): ReadonlyMap<string, string> {
  const parsed: unknown = JSON.parse(text || '{}')
  const entries = Object.entries(parsed ?? {})
  if (!/^(\{|$)/.test(text) || entries.some(([, topic]) => typeof topic !== 'string'))
    throw new SyntaxError('Expected a JSON object with strings')
  if (entries.some(([namespace]) => namespace.startsWith('/')))
    throw new SyntaxError('Patterns are not supported: use the transform RegexRouter')
  return new Map(entries)
}

/** The segments of a topic's name between its prefix and its suffix. */
export function mapNamespace(
  names: ReadonlyMap<string, string>,
  database: string,
  collection: string,
): string[] {
  const ofCollection = names.get(`${database}.${collection}`)
  if (ofCollection !== undefined) return [ofCollection]
  const ofDatabase = names.get(database)
  if (ofDatabase !== undefined) return [ofDatabase, collection]
  const ofRest = names.get('*')
  return ofRest === undefined ? [database, collection] : [ofRest]
}
