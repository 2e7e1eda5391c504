import { useId } from 'react'
import type { ComponentProps, ReactNode } from 'react'

export interface Labels {
  label: string
  hint?: ReactNode
  error?: string | undefined
}

/** Ties a control to its label, hint and error. */
export function Labelled({
  label,
  hint,
  error,
  control,
}: Labels & { control: (attributes: { id: string }) => ReactNode }) {
  const id = useId()
  const attributes = {
    id,
    'aria-describedby': hint || error ? `${id}-hint` : undefined,
    'aria-invalid': error ? true : undefined,
  }
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {control(attributes)}
      {(hint || error) && (
        <small id={`${id}-hint`}>
          {error && <strong>{error}</strong>}
          {hint}
        </small>
      )}
    </div>
  )
}

const VERBATIM = { autoComplete: 'off', autoCapitalize: 'off', spellCheck: false }

export function Field({
  label,
  hint,
  error,
  suggestions,
  ...rest
}: Labels & ComponentProps<'input'> & { suggestions?: readonly string[] | undefined }) {
  const listId = useId()
  const control = (attributes: object) => (
    <>
      <input
        {...VERBATIM}
        {...attributes}
        list={suggestions?.length ? listId : undefined}
        {...rest}
      />
      <datalist id={listId}>
        {suggestions?.map((value) => (
          <option key={value} value={value} />
        ))}
      </datalist>
    </>
  )
  return <Labelled label={label} hint={hint} error={error} control={control} />
}

export function TextArea({ label, hint, error, ...rest }: Labels & ComponentProps<'textarea'>) {
  return (
    <Labelled
      label={label}
      hint={hint}
      error={error}
      control={(attributes) => <textarea rows={3} {...VERBATIM} {...attributes} {...rest} />}
    />
  )
}

/** Values, or texts by their values. A map keeps the order of values that are numbers. */
type Options = readonly string[] | Readonly<Record<string, string>> | Map<string, string>

function pairsOf(options: Options): [string, string][] {
  if (options instanceof Map) return [...options]
  return Array.isArray(options) ? options.map((value) => [value, value]) : Object.entries(options)
}

export function Select({
  label,
  hint,
  error,
  options,
  ...rest
}: Labels & ComponentProps<'select'> & { options: Options }) {
  const control = (attributes: object) => (
    <select {...attributes} {...rest}>
      {pairsOf(options).map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  )
  return <Labelled label={label} hint={hint} error={error} control={control} />
}

export function Checkbox({ label, ...rest }: { label: string } & ComponentProps<'input'>) {
  return (
    <label className="checkbox">
      <input type="checkbox" {...rest} />
      {label}
    </label>
  )
}
