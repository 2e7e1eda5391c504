import { Decimal } from '@samsa/values/decimal'
import { textAt } from '@samsa/values/json'
import type { JsonNode } from '@samsa/values/json'
import { invalid } from '../invalid-schema.ts'
import { printJson } from '../json-text.ts'
import type { JsonDraft, JsonSchema, ResolvedReference } from '../schema.ts'

const DRAFTS: ReadonlyMap<string, JsonDraft> = new Map([
  ['json-schema.org/schema', '4'],
  ['json-schema.org/draft-04/schema', '4'],
  ['json-schema.org/draft-06/schema', '6'],
  ['json-schema.org/draft-07/schema', '7'],
  ['json-schema.org/draft/2019-09/schema', '2019-09'],
  ['json-schema.org/draft/2020-12/schema', '2020-12'],
])

/** Returns the draft whose meta-schema has this URI. */
export function draftAt(uri: string): JsonDraft | undefined {
  return DRAFTS.get(uri.replace(/^https?:\/\/|#$/g, ''))
}

export function buildJsonSchema(
  document: JsonNode,
  references: readonly ResolvedReference[],
): JsonSchema {
  if (typeof document !== 'boolean' && !(document instanceof Map))
    invalid('Invalid JSON schema: expected an object or boolean at the root')
  const draft = draftAt(textAt(document, '$schema') ?? '') ?? '7'
  return {
    type: 'JSON',
    text: printJson(document, (number) => Decimal.parse(number.text).toJavaString()),
    name: textAt(document, 'title'),
    references,
    document,
    draft,
  }
}
