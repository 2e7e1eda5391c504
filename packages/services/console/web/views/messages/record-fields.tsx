// The fields for a key, a value and headers, and the functions that read them.
import { useState } from 'react'

import type { Draft, Header } from '../../data/api.ts'
import { ONCE, useApi } from '../../data/queries.ts'
import { Code } from '../../components/code.tsx'
import { CodeEditor } from '../../components/code-editor.tsx'
import { Field, Select } from '../../components/fields.tsx'
import { Icon } from '../../components/icon.tsx'
import { Loaded } from '../../components/status.tsx'
import type { Entries } from '../../text/entries.ts'
import { words } from '../../text/figures.ts'
import { indented } from '../../text/json.ts'
import { FORMATS } from './formats.ts'

type Part = 'key' | 'value'

const JSON_FORMATS = ['json', 'schema', 'msgpack']

/**
 * The text with which the field of a draft starts. Only a schema's JSON can be indented without
 * changing the bytes.
 */
export const editableText = (draft: Draft | null): string =>
  draft?.format === 'schema' ? indented(draft.text) : (draft?.text ?? '')

export function readDraft(form: Entries, part: Part): Draft | null {
  if (form.text(`${part}.format`) === 'null') return null
  const [schemaId, messageName] = [
    form.number(`${part}.schemaId`),
    form.optional(`${part}.messageName`),
  ]
  return {
    format: form.choice(`${part}.format`, FORMATS),
    text: form.text(part),
    ...(schemaId !== undefined && { schemaId }),
    ...(messageName !== undefined && { messageName }),
  }
}

export function DraftFields({
  topic,
  part,
  initial,
  subject = '',
}: {
  topic: string
  part: Part
  initial: Draft | null
  subject?: string | undefined
}) {
  const [format, setFormat] = useState<string>(initial?.format ?? 'null')
  const [text, setText] = useState(editableText(initial))
  const type = (typed: string): void => {
    setText(typed)
    if (format === 'null') setFormat('string')
  }
  return (
    <div className="draft">
      <CodeEditor
        language={JSON_FORMATS.includes(format) ? 'json' : 'text'}
        label={words(part)}
        name={part}
        rows={part === 'key' ? 1 : 10}
        value={format === 'null' ? '' : text}
        placeholder={format === 'null' ? 'null' : ''}
        onChange={(event) => type(event.target.value)}
      />
      <div className="stack tight">
        <Select
          label={`${words(part)} format`}
          name={`${part}.format`}
          options={[...FORMATS, 'null']}
          value={format}
          onChange={(event) => setFormat(event.target.value)}
        />
        {format === 'schema' && (
          <SchemaFields
            topic={topic}
            part={part}
            initialSubject={subject}
            initial={initial}
            onExample={setText}
          />
        )}
      </div>
    </div>
  )
}

interface SchemaFieldsProps {
  topic: string
  part: Part
  initialSubject: string
  /** Its schema applies until a subject is chosen. */
  initial: Draft | null
  onExample: (text: string) => void
}

function SchemaFields({ topic, part, initialSubject, initial, onExample }: SchemaFieldsProps) {
  const initialId = initial?.schemaId
  const [subject, setSubject] = useState(initialSubject)
  const subjects =
    useApi('subjects', {}, ONCE).data?.subjects.map((entry) => entry.subject) ??
    [subject].filter(Boolean)
  const query = useApi(
    'produceHelp',
    { topic, valueSubject: subject },
    { ...ONCE, enabled: subject !== '' },
  )
  const help = query.data?.value
  const options = new Map([
    ['', initialId === undefined ? 'Choose…' : `Schema ${initialId}`],
    ...subjects.map((name) => [name, name] as const),
  ])
  return (
    <>
      <Select
        label={`${words(part)} subject`}
        options={options}
        value={subject}
        required={initialId === undefined}
        onChange={(event) => setSubject(event.target.value)}
      />
      <input
        type="hidden"
        name={`${part}.schemaId`}
        value={(subject === '' ? initialId : help?.schemaId) ?? ''}
      />
      {subject === '' && (
        <input type="hidden" name={`${part}.messageName`} value={initial?.messageName ?? ''} />
      )}
      {subject !== '' && (
        <Loaded query={query}>
          {() =>
            help && (
              <>
                {help.schemaType === 'PROTOBUF' && (
                  <Field
                    label={`${words(part)} message`}
                    name={`${part}.messageName`}
                    defaultValue={initial?.messageName}
                    placeholder="The first"
                  />
                )}
                <button type="button" onClick={() => onExample(indented(help.example))}>
                  Insert an example
                </button>
                <details>
                  <summary>Schema, version {help.version}</summary>
                  <Code
                    label={`Schema of the ${part}`}
                    text={help.schema}
                    isJson={help.schemaType !== 'PROTOBUF'}
                  />
                </details>
              </>
            )
          }
        </Loaded>
      )}
    </>
  )
}

export function readHeaders(form: Entries): Header[] {
  const values = form.all('header.value')
  return form.all('header.key').map((key, index) => ({ key, value: values[index] ?? null }))
}

export function HeaderFields({ initial = [] }: { initial?: Header[] }) {
  const [rows, setRows] = useState(initial.map((header, id) => ({ ...header, id })))
  return (
    <div className="stack tight">
      {rows.map((row, index) => (
        <div key={row.id} className="header-fields">
          <Field label={`Header ${index + 1}`} name="header.key" defaultValue={row.key} required />
          <Field
            label={`Value of header ${index + 1}`}
            name="header.value"
            defaultValue={row.value ?? ''}
          />
          <button
            type="button"
            className="quiet"
            aria-label={`Remove header ${index + 1}`}
            onClick={() => setRows(rows.toSpliced(index, 1))}
          >
            <Icon name="close" />
          </button>
        </div>
      ))}
      <div>
        <button
          type="button"
          onClick={() => setRows([...rows, { key: '', value: '', id: (rows.at(-1)?.id ?? 0) + 1 }])}
        >
          Add header
        </button>
      </div>
    </div>
  )
}
