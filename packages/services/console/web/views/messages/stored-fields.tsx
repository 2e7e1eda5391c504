// The fields for a record that exists. Only what the user has edited is sent, so that the rest keeps
// its bytes.
import type { Draft, Header, LetterEdit, Message } from '../../data/api.ts'
import type { Entries } from '../../text/entries.ts'
import { buildDraft } from './formats.ts'
import {
  DraftFields,
  editableText,
  HeaderFields,
  readDraft,
  readHeaders,
} from './record-fields.tsx'

const PARTS = ['key', 'value'] as const

export function StoredFields({ topic, message }: { topic: string; message: Message }) {
  return PARTS.map((part) => {
    const draft = buildDraft(message[part])
    if (draft !== undefined)
      return <DraftFields key={part} topic={topic} part={part} initial={draft} />
    return (
      <p key={part}>
        The {part} is masked or cannot be edited in this format. It is sent unchanged.
      </p>
    )
  })
}

export function StoredHeaders({ headers }: { headers: Header[] }) {
  return (
    <>
      <input type="hidden" name="headers" value={JSON.stringify(headers)} />
      <HeaderFields initial={headers} />
    </>
  )
}

export function readEdit(form: Entries, message: Message): LetterEdit {
  const edit: LetterEdit = { partition: message.partition, offset: message.offset }
  for (const part of PARTS) {
    const [before, after] = [buildDraft(message[part]), readDraft(form, part)]
    if (before !== undefined && isEdited(before, after)) edit[part] = after
  }
  const headers = form.has('headers')
    ? editedHeaders(JSON.parse(form.text('headers')), readHeaders(form))
    : undefined
  return headers === undefined ? edit : { ...edit, headers }
}

/**
 * Undefined if nothing was edited. A field cannot hold null or a line break, so a header that looks
 * unchanged keeps its value. A binary one stays binary while its value is in hex.
 */
function editedHeaders(before: Header[], typed: Header[]): Header[] | undefined {
  const shown = (text: string | null): string => text?.replace(/[\r\n]/g, '') ?? ''
  const unused = [...before]
  const after = typed.map((header): Header => {
    const at = unused.findIndex(
      ({ key, value }) => shown(key) === header.key && shown(value) === header.value,
    )
    if (at >= 0) return unused.splice(at, 1)[0] ?? header
    const wasBinary = before.some(
      ({ key, value, isBinary }) => isBinary && (key === header.key || value === header.value),
    )
    return { ...header, isBinary: wasBinary && /^0x([\da-f]{2})*$/i.test(header.value ?? '') }
  })
  return JSON.stringify(after) === JSON.stringify(before) ? undefined : after
}

/** A text area changes line breaks by itself. */
function isEdited(before: Draft | null, after: Draft | null): boolean {
  if (before === null || after === null) return before !== after
  return (
    before.format !== after.format ||
    before.schemaId !== after.schemaId ||
    before.messageName !== after.messageName ||
    editableText(before).replace(/\r\n?/g, '\n') !== after.text
  )
}
