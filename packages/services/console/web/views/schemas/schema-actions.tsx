import { useState } from 'react'

import { pathTo } from '../../data/address.ts'
import type { NewSchema, SchemaSettings, SchemaVersion } from '../../data/api.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import type { Preview } from '../../components/action.tsx'
import { CodeEditor } from '../../components/code-editor.tsx'
import { Checkbox, Field, Select, TextArea } from '../../components/fields.tsx'
import { Notice } from '../../components/status.tsx'
import type { Entries } from '../../text/entries.ts'
import { counted } from '../../text/figures.ts'
import { Diff } from './diff.tsx'

const TYPES = ['AVRO', 'JSON', 'PROTOBUF'] as const
const LEVELS = [
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
  'NONE',
] as const
const MODES = ['READWRITE', 'READONLY', 'IMPORT'] as const
const LEVELS_HINT =
  'BACKWARD: the new schema reads old records. FORWARD: the old schema reads new records. FULL: both. TRANSITIVE checks all earlier versions.'

export const rulesText = ({ compatibility, mode }: SchemaSettings): string =>
  `Compatibility ${compatibility ?? 'unknown'} · mode ${mode ?? 'unknown'}`

function SchemaFields({ latest }: { latest: SchemaVersion | undefined }) {
  const [type, setType] = useState<string>(latest?.schemaType ?? TYPES[0])
  return (
    <>
      <div className="fields">
        <Field
          label="Subject"
          name="subject"
          defaultValue={latest?.subject}
          readOnly={latest !== undefined}
          placeholder="TOPIC-value"
          required
        />
        <Select
          label="Type"
          name="type"
          options={TYPES}
          value={type}
          onChange={(event) => setType(event.target.value)}
        />
      </div>
      <CodeEditor
        label="Schema"
        name="schema"
        language={type === 'PROTOBUF' ? 'protobuf' : 'json'}
        rows={14}
        defaultValue={latest?.schema}
      />
    </>
  )
}

/** Without `latest`, for a new subject. */
export function RegisterSchema({ latest }: { latest?: SchemaVersion | undefined }) {
  const preview = async (form: Entries): Promise<Preview<{ id: number }>> => {
    const schema = readSchema(form)
    const { isCompatible, messages } = await call('checkSchema', schema)
    const content = (
      <>
        {latest && <Diff before={latest} after={schema} />}
        <Notice tone={isCompatible ? 'good' : 'critical'}>
          <strong>
            {isCompatible ? 'The schema is compatible.' : 'The schema is not compatible.'}
          </strong>
          {messages.map((message, index) => (
            <p key={index}>{message}</p>
          ))}
        </Notice>
      </>
    )
    return { content, run: isCompatible ? () => call('registerSchema', schema) : undefined }
  }
  const references = latest?.references
    .map(({ name, subject, version }) => `${name}=${subject}:${version}`)
    .join('\n')
  return (
    <Action
      label={latest ? 'New version' : 'Register schema'}
      submit="Register"
      isPrimary
      isWide
      done={({ id }) => `Registered schema ${id}.`}
      preview={preview}
      next={latest ? undefined : (form) => pathTo('schemas', form.text('subject'))}
    >
      <SchemaFields latest={latest} />
      <TextArea
        label="References"
        name="references"
        rows={1}
        defaultValue={references}
        hint="One name=subject:version on each line."
      />
    </Action>
  )
}

function readSchema(form: Entries): NewSchema {
  const references = Object.entries(form.pairs('references')).map(([name, target]) => {
    const [, subject, version] = /^(.+):(\d+)$/.exec(target) ?? []
    if (subject === undefined)
      throw new Error(`The reference ${name} must have the form name=subject:version.`)
    return { name, subject, version: Number(version) }
  })
  return {
    subject: form.text('subject'),
    schemaType: form.choice('type', TYPES),
    schema: form.text('schema'),
    references,
  }
}

/** Without `subject`, the defaults of the registry. */
export function EditRules({ subject, settings }: { subject?: string; settings: SchemaSettings }) {
  return (
    <>
      <Action
        label="Compatibility"
        submit="Save"
        done="Saved the compatibility."
        run={(form) =>
          call('setCompatibility', { subject, compatibility: form.choice('level', LEVELS) })
        }
      >
        <Select
          label="Level"
          name="level"
          options={LEVELS}
          defaultValue={settings.compatibility ?? undefined}
          hint={LEVELS_HINT}
        />
      </Action>
      <Action
        label="Mode"
        submit="Save"
        done="Saved the mode."
        run={(form) => call('setSchemaMode', { subject, mode: form.choice('mode', MODES) })}
      >
        <Select
          label="Mode"
          name="mode"
          options={MODES}
          defaultValue={settings.mode ?? undefined}
          hint="READONLY rejects new schemas. IMPORT accepts schemas with given ids."
        />
      </Action>
    </>
  )
}

/** Without `version`, the whole subject. */
export function DeleteSchema({
  subject,
  version,
  versionCount,
}: {
  subject: string
  version?: number
  versionCount: number
}) {
  const isWhole = version === undefined
  const lost = isWhole
    ? `${subject} with ${counted(versionCount, 'version')}`
    : `version ${version} of ${subject}`
  return (
    <Action
      label={isWhole ? 'Delete subject' : 'Delete version'}
      loss={`Producers can no longer look up ${lost}. After a permanent deletion, the records that were written with it cannot be decoded.`}
      confirmation={subject}
      done={`Deleted ${lost}.`}
      next={isWhole || versionCount === 1 ? () => '/schemas' : undefined}
      run={(form) => call('deleteSchema', { subject, version, permanent: form.has('permanent') })}
    >
      <Checkbox label="Delete permanently" name="permanent" />
    </Action>
  )
}
