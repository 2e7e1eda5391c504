import type { RecordHeader } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { FRAMING_HEADERS } from '@samsa/protocol'
import { messageOf } from '@samsa/stdx'
import { parseJsonDigits } from '@samsa/values'
import type { Draft, Header, LetterEdit } from '../api/api.ts'
import type { Call } from '../operations/operation.ts'
import { toHttpStatus } from '../server/failure.ts'
import { encode } from './formats.ts'
import { loadPlugin } from './plugins.ts'
import type { RawRecord } from './record-run.ts'

/** The bytes of what a person has typed. `source` is the record that they have edited. */
export async function encodeDraft(
  { clients, site }: Call,
  topic: string,
  draft: Draft | null,
  part: 'key' | 'value',
  source?: RawRecord,
): Promise<Buffer | null> {
  if (draft === null) return null
  const codec =
    draft.format === 'json' ? (await loadPlugin(site.settings.plugins, topic))[part] : undefined
  try {
    if (codec !== undefined)
      return Buffer.from(
        codec.encode?.(parseJsonDigits(draft.text), topic) ??
          rejectWith(400, `the serde of ${topic} only decodes`),
      )
    if (draft.format !== 'schema') return encode(draft.format, draft.text)
    const { encodeWithSchema } = await import('./schema-codec.ts')
    const registry = await clients.registry()
    return await encodeWithSchema(registry, draft, topic, part, site.settings.ignoresRules, source)
  } catch (error) {
    return rejectWith(
      toHttpStatus(error) === 500 ? 400 : toHttpStatus(error),
      `The ${part} cannot be encoded: ${messageOf(error)}`,
    )
  }
}

export function encodeHeader({ key, value, isBinary }: Header): RecordHeader {
  if (value === null) return { key, value }
  return { key, value: isBinary ? encode('hex', value.replace(/^0x/, '')) : Buffer.from(value) }
}

/** What is not edited keeps its bytes. */
export async function applyEdit(
  call: Call,
  topic: string,
  source: RawRecord,
  edit: LetterEdit,
): Promise<Pick<RawRecord, 'key' | 'value'> & { headers: RecordHeader[] }> {
  const bytesOf = async (part: 'key' | 'value'): Promise<Buffer | null> =>
    edit[part] === undefined
      ? source[part]
      : await encodeDraft(call, topic, edit[part], part, source)
  const headers = edit.headers?.map(encodeHeader)
  // The id in such a header is that of the old bytes.
  const staleIds: string[] = (['key', 'value'] as const)
    .filter((part) => part in edit)
    .flatMap((part) => FRAMING_HEADERS[part])
  return {
    key: await bytesOf('key'),
    value: await bytesOf('value'),
    headers: (headers ?? source.headers).filter(({ key }) => !staleIds.includes(key)),
  }
}
