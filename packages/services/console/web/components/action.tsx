// Every change goes through this file, so each has the same confirmation, errors and refresh, and
// none is offered in read-only mode.
import { messageOf } from '@samsa/stdx'
import { use, useEffect, useState } from 'react'
import type { ReactNode } from 'react'
import { useNavigate } from 'react-router'

import { queries, useSession } from '../data/queries.ts'
import { Entries } from '../text/entries.ts'
import { Dialog } from './dialog.tsx'
import { Field } from './fields.tsx'
import { ErrorNotice, Notice } from './status.tsx'
import { Announce } from './toast.tsx'

/** For a change that takes long. */
export interface Task {
  /** Aborted when the dialog is closed. */
  signal: AbortSignal
  report: (progress: string) => void
}

/** The consequences of a form. Without `run`, the change cannot be made. */
export interface Preview<Result = void> {
  content: ReactNode
  run: ((task: Task) => Promise<Result>) | undefined
}

type ActionProps<Result> = {
  /** The text of the button. */
  label: string
  /** The heading of the dialog and the button's name for screen readers. It contains `label`. */
  title?: string
  isPrimary?: boolean
  isWide?: boolean
  /** Why the action is not available. */
  obstacle?: string | undefined
  /** What a destructive action loses. */
  loss?: ReactNode
  /** A text that the user must type first. */
  confirmation?: string
  /** The text of the dialog's button, by default `label`. */
  submit?: string
  done: string | ((result: Result) => string)
  /** The page that follows. */
  next?: ((form: Entries) => string) | undefined
  /** The fields. A checkbox named `keepOpen` keeps the dialog open after a success. */
  children?: ReactNode
} & (
  | { run: (form: Entries, task: Task) => Promise<Result> }
  | { preview: (form: Entries) => Promise<Preview<Result>> }
)

/** A button that opens a form. */
export function Action<Result>(props: ActionProps<Result>) {
  const { label, title = label, isPrimary, isWide, obstacle, loss } = props
  const [isOpen, setOpen] = useState(false)
  if (useSession().isReadOnly) return null
  const close = (): void => setOpen(false)
  return (
    <>
      <button
        type="button"
        className={isPrimary ? 'primary' : loss ? 'danger' : undefined}
        aria-label={title}
        disabled={obstacle !== undefined}
        title={obstacle}
        onClick={() => setOpen(true)}
      >
        {label}
      </button>
      {isOpen && (
        <Dialog title={title} shape={isWide ? 'wide' : undefined} onClose={close}>
          <ActionForm action={props} onClose={close} />
        </Dialog>
      )}
    </>
  )
}

/** A button for a change that loses nothing and needs no input. */
export function QuickAction({
  label,
  done,
  run,
}: {
  label: string
  done: string
  run: () => Promise<unknown>
}) {
  const announce = use(Announce)
  const [isBusy, setBusy] = useState(false)
  if (useSession().isReadOnly) return null
  const act = async (): Promise<void> => {
    if (isBusy) return
    setBusy(true)
    await run().then(
      () => announce({ tone: 'good', text: done }),
      (error: unknown) => announce({ tone: 'critical', text: messageOf(error) }),
    )
    setBusy(false)
    await queries.invalidateQueries()
  }
  return (
    <button type="button" aria-busy={isBusy} onClick={() => void act()}>
      {label}
    </button>
  )
}

type Progress<Result> = {
  isBusy?: true
  preview?: Preview<Result>
  error?: string
  success?: string
  note?: string
}

function useSubmission<Result>(action: ActionProps<Result>, onClose: () => void) {
  const [progress, setProgress] = useState<Progress<Result>>({})
  const announce = use(Announce)
  const navigate = useNavigate()
  const [closing] = useState(() => new AbortController())
  useEffect(() => () => closing.abort(), [closing])
  const task: Task = {
    signal: closing.signal,
    report: (note) => setProgress((last) => ({ ...last, note })),
  }

  async function step(element: HTMLFormElement): Promise<Progress<Result>> {
    const form = new Entries(new FormData(element))
    if (action.confirmation !== undefined && form.text('confirmation') !== action.confirmation)
      return { error: `Type ${action.confirmation} to confirm.` }
    if ('run' in action) return finish(form, await action.run(form, task))
    if (progress.preview?.run) return finish(form, await progress.preview.run(task))
    const contents = (): string => JSON.stringify([...new FormData(element)])
    const previewed = contents()
    const preview = await action.preview(form)
    // The user may have typed in the meantime.
    return contents() === previewed ? { preview } : {}
  }

  function finish(form: Entries, result: Result): Progress<Result> {
    const text = typeof action.done === 'string' ? action.done : action.done(result)
    // The subject of a page that is left may be gone, so that page is not refreshed.
    void queries.invalidateQueries({ refetchType: action.next ? 'none' : 'active' })
    if (form.has('keepOpen')) return { success: text }
    onClose()
    announce({ tone: 'good', text })
    if (action.next) void navigate(action.next(form))
    return {}
  }

  async function submit(element: HTMLFormElement): Promise<void> {
    if (progress.isBusy) return
    setProgress({ isBusy: true, ...(progress.preview && { preview: progress.preview }) })
    try {
      setProgress(await step(element))
    } catch (error) {
      if (element.isConnected) setProgress({ error: messageOf(error) })
      else announce({ tone: 'critical', text: messageOf(error) })
    }
  }

  return { ...progress, submit, reset: () => setProgress((last) => (last.isBusy ? last : {})) }
}

const reveal = (element: HTMLElement | null): void =>
  void element?.scrollIntoView({ block: 'nearest' })

function ActionForm<Result>({
  action,
  onClose,
}: {
  action: ActionProps<Result>
  onClose: () => void
}) {
  const { isBusy, preview, error, success, note, submit, reset } = useSubmission(action, onClose)
  const { loss, confirmation } = action
  const needsPreview = 'preview' in action && preview?.run === undefined
  return (
    <form
      onChange={reset}
      onSubmit={(event) => {
        event.preventDefault()
        void submit(event.currentTarget)
      }}
    >
      <div className="dialog-body stack">
        {loss && <Notice tone="warning">{loss}</Notice>}
        {action.children}
        {confirmation !== undefined && (
          <Field label={`Type ${confirmation} to confirm`} name="confirmation" required />
        )}
        <div role="status">
          {preview && (
            <div className="stack" ref={reveal}>
              {preview.content}
            </div>
          )}
        </div>
      </div>
      <div className="dialog-foot">
        <ErrorNotice text={error} />
        <div role="status">
          {success && <Notice tone="good">{success}</Notice>}
          {note && <Notice tone="note">{note}</Notice>}
        </div>
        <button type="button" onClick={onClose}>
          {note ? 'Stop' : 'Cancel'}
        </button>
        <button className={loss && !needsPreview ? 'primary danger' : 'primary'} aria-busy={isBusy}>
          {needsPreview ? 'Preview' : (action.submit ?? action.label)}
        </button>
      </div>
    </form>
  )
}
