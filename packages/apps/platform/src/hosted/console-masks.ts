/**
 * The rules of the console, for another service whose port its users can also open. They are
 * renamed, so that none merges with a rule of that service.
 */
export function consoleMasks(properties: ReadonlyMap<string, string>): Map<string, string> {
  const prefix = 'console.mask.'
  const rules = [...properties].filter(([key]) => key.startsWith(prefix))
  return new Map(rules.map(([key, value]) => [`mask.console:${key.slice(prefix.length)}`, value]))
}
