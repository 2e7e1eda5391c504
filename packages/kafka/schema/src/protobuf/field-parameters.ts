import type { ProtoField } from './types.ts'

/** The `params` of the option `(confluent.field_meta)`, such as the scale of a decimal. */
export function fieldParameters({ options = [] }: ProtoField): ReadonlyMap<string, string> {
  const metas = options.filter(({ path }) => path[0]?.endsWith('confluent.field_meta)'))
  const entries = metas.flatMap(({ path, value }) =>
    path[1] === 'params' ? value : value instanceof Map ? value.get('params') : [],
  )
  return new Map(
    entries
      .filter((entry) => entry instanceof Map)
      .map((entry) => [unquote(entry.get('key')), unquote(entry.get('value'))]),
  )
}

/** Protobuf's strings have more kinds of escapes than JSON's. Those stay as they are. */
function unquote(literal: unknown): string {
  try {
    return String(JSON.parse(String(literal)))
  } catch {
    return String(literal).slice(1, -1)
  }
}
