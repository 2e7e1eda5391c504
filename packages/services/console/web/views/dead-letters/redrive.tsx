import { useRef } from 'react'

import type { Message, RedriveTarget } from '../../data/api.ts'
import { ONCE, useApi } from '../../data/queries.ts'
import { call } from '../../data/requests.ts'
import { Action } from '../../components/action.tsx'
import { Field } from '../../components/fields.tsx'
import { Loaded, Notice } from '../../components/status.tsx'
import type { Entries } from '../../text/entries.ts'
import { counted } from '../../text/figures.ts'
import { readEdit, StoredFields, StoredHeaders } from '../messages/stored-fields.tsx'

interface RedriveProps {
  topic: string
  onRedriven: () => void
}

export function Redrive({ topic, letters, onRedriven }: RedriveProps & { letters: Message[] }) {
  // Another attempt after a partial failure must not send these again.
  const sent = useRef(new Set<Message>()).current
  const run = async (form: Entries): Promise<void> => {
    // Records with the same key must return in their order, however the table is sorted.
    const left = letters.filter((letter) => !sent.has(letter)).sort((a, b) => a.offset - b.offset)
    const results = await call('redrive', {
      topic,
      ...readChoice(form),
      letters: left.map(({ partition, offset }) => ({ partition, offset })),
    })
    const errors = results.map((result) => ('error' in result ? result.error : undefined))
    for (const [index, letter] of left.entries()) if (errors[index] === undefined) sent.add(letter)
    const failures = errors.filter(Boolean)
    if (failures.length > 0)
      throw new Error(
        `${failures.length} of ${letters.length} were not sent; another attempt sends only these. ${failures[0]}`,
      )
    onRedriven()
  }
  const subject = counted(letters.length, 'dead letter')
  return (
    <Action
      label="Redrive"
      title={`Redrive ${subject}`}
      isPrimary
      done={`Sent ${subject}.`}
      run={run}
    >
      <Destination topic={topic} letters={letters} />
    </Action>
  )
}

export function EditAndRedrive({ topic, letter, onRedriven }: RedriveProps & { letter: Message }) {
  const run = async (form: Entries): Promise<void> => {
    const edit = readEdit(form, letter)
    const [result] = await call('redrive', { topic, ...readChoice(form), letters: [edit] })
    if (result !== undefined && 'error' in result) throw new Error(result.error)
    onRedriven()
  }
  return (
    <Action
      label="Edit and redrive"
      submit="Redrive"
      isPrimary
      isWide
      done="Sent the dead letter."
      run={run}
    >
      <StoredFields topic={topic} message={letter} />
      <LetterHeaders topic={topic} letter={letter} />
      <Destination topic={topic} letters={[letter]} />
    </Action>
  )
}

function LetterHeaders({
  topic,
  letter: { partition, offset },
}: {
  topic: string
  letter: Message
}) {
  return (
    <Loaded query={useApi('redriveHeaders', { topic, partition, offset }, ONCE)}>
      {(headers) =>
        headers === null ? (
          <p>The headers of a masked record are sent unchanged.</p>
        ) : (
          <StoredHeaders headers={headers} />
        )
      }
    </Loaded>
  )
}

function readChoice(form: Entries) {
  return {
    to: form.optional('to'),
    confirmedTargets: form
      .optional('confirmedTargets')
      ?.split(/[\s,]+/)
      .filter(Boolean),
  }
}

function Targets({ targets }: { targets: RedriveTarget[] }) {
  const lines = Map.groupBy(
    targets,
    ({ topic, status, reason }) =>
      `${status === 'refused' ? 'cannot go back' : `for ${topic}`}. ${reason}.`,
  )
  return (
    <>
      {Array.from(lines, ([text, same]) => (
        <Notice key={text} tone={same[0]?.status === 'allowed' ? 'note' : 'warning'}>
          {counted(same.length, 'letter')} {text}
        </Notice>
      ))}
      {targets.some(({ status }) => status === 'unconfirmed') && (
        <Field
          label="Confirm targets"
          name="confirmedTargets"
          hint="Type the name of each such topic that should get its letters, separated by commas."
        />
      )}
    </>
  )
}

function Destination({ topic, letters }: { topic: string; letters: Message[] }) {
  const preview = useApi(
    'previewRedrive',
    { topic, letters: letters.map(({ partition, offset }) => ({ partition, offset })) },
    ONCE,
  )
  const origins = [...new Set(letters.map(({ deadLetter }) => deadLetter?.topic))]
  const repeated = letters.filter(({ deadLetter }) => deadLetter?.redrivenAtMs !== undefined).length
  return (
    <>
      <Loaded query={preview}>{(targets) => <Targets targets={targets} />}</Loaded>
      <Field
        label="Send to"
        name="to"
        placeholder={origins.filter(Boolean).join(', ')}
        required={origins.includes(undefined)}
        hint="By default the original topic and partition."
      />
      <Notice tone="note">
        Every group that reads that topic gets the record, not only the one that has failed. The
        dead letter stays here.
      </Notice>
      {repeated > 0 && (
        <Notice tone="warning">
          This repeats the redrive of {counted(repeated, 'dead letter')}.
        </Notice>
      )}
    </>
  )
}
