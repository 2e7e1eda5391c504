import type { Draft, Message, Place, SchemaHelp } from '../../data/api.ts'
import { ONCE, useApi } from '../../data/queries.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import { Checkbox, Field } from '../../components/fields.tsx'
import { Loading, Notice } from '../../components/status.tsx'
import type { Entries } from '../../text/entries.ts'
import { DraftFields, HeaderFields, readDraft, readHeaders } from './record-fields.tsx'
import { readEdit, StoredFields, StoredHeaders } from './stored-fields.tsx'

const produced = ({ topic, partition, offset }: Place): string =>
  `Wrote offset ${offset} of partition ${partition} in ${topic}.`

function produce(topic: string, form: Entries): Promise<Place> {
  if (!form.has('value')) throw new Error('The form is still loading.')
  return call('produce', {
    topic,
    partition: form.number('partition'),
    key: readDraft(form, 'key'),
    value: readDraft(form, 'value'),
    headers: readHeaders(form),
  })
}

export function Produce({ topic, obstacle }: { topic: string; obstacle: string | undefined }) {
  return (
    <Action
      label="Produce"
      title={`Produce to ${topic}`}
      isPrimary
      isWide
      obstacle={obstacle}
      done={produced}
      run={(form) => produce(topic, form)}
    >
      <NewRecord topic={topic} />
    </Action>
  )
}

/** Starts with examples of the topic's schemas. It also works if the registry does not respond. */
function NewRecord({ topic }: { topic: string }) {
  const { data, error, isFetched } = useApi('produceHelp', { topic }, ONCE)
  if (!isFetched) return <Loading />
  const exampleOf = (help?: SchemaHelp | null): Draft | null =>
    help ? { format: 'schema', text: help.example } : null
  return (
    <>
      {error && (
        <Notice tone="warning">The schemas of this topic are not available. {error.message}</Notice>
      )}
      <DraftFields
        topic={topic}
        part="key"
        initial={exampleOf(data?.key)}
        subject={data?.key?.subject}
      />
      <DraftFields
        topic={topic}
        part="value"
        initial={exampleOf(data?.value) ?? { format: 'string', text: '' }}
        subject={data?.value?.subject}
      />
      <div className="draft">
        <HeaderFields />
        <Field label="Partition" name="partition" type="number" min={0} placeholder="By the key" />
      </div>
      <Checkbox label="Keep this form open" name="keepOpen" />
    </>
  )
}

export function ProduceCopy({
  topic,
  message,
  onProduced,
}: {
  topic: string
  message: Message
  onProduced: () => void
}) {
  if (message.key?.isMasked || message.value?.isMasked) return null
  const run = async (form: Entries): Promise<Place> => {
    const place = await call('produceCopy', {
      topic,
      ...readEdit(form, message),
      to: form.text('topic'),
      toPartition: form.number('partition'),
    })
    onProduced()
    return place
  }
  return (
    <Action label="Produce a copy" isWide done={produced} run={run}>
      <div className="draft">
        <Field label="Topic" name="topic" defaultValue={topic} required />
        <Field label="Partition" name="partition" type="number" min={0} placeholder="By the key" />
      </div>
      <StoredFields topic={topic} message={message} />
      <StoredHeaders headers={message.headers} />
      <small>What you do not edit keeps its bytes.</small>
    </Action>
  )
}
