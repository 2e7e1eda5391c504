import { useState } from 'react'

import { basePath } from '../../data/address.ts'
import { useSession } from '../../data/queries.ts'
import { Dialog } from '../../components/dialog.tsx'
import { Field } from '../../components/fields.tsx'
import { Icon } from '../../components/icon.tsx'
import { Entries } from '../../text/entries.ts'

interface SavedFiltersProps {
  topic: string
  address: URLSearchParams
  onSearch: (address: URLSearchParams) => void
}

/** Searches with their columns, by name. They stay in this browser, for each user and topic. */
export function SavedFilters({ topic, address, onSearch }: SavedFiltersProps) {
  const { cluster, user } = useSession()
  const storageKey = `samsa-filters ${JSON.stringify([basePath, cluster, user, topic])}`
  // The names and addresses are stored as the parameters of a query.
  const load = (): URLSearchParams => new URLSearchParams(localStorage.getItem(storageKey) ?? '')
  const [saved, setSaved] = useState(load)
  const [isNaming, setNaming] = useState(false)
  const current = new URLSearchParams(
    [...address].filter(([name]) => name !== 'message'),
  ).toString()
  const store = (name: string, query: string | undefined): void => {
    // Another tab may have saved one too.
    const next = load()
    if (query === undefined) next.delete(name)
    else next.set(name, query)
    localStorage.setItem(storageKey, next.toString())
    setSaved(next)
    setNaming(false)
  }
  if (saved.size === 0 && current === '') return null
  return (
    <div className="row compact" role="group" aria-label="Saved filters">
      {Array.from(saved, ([name, query]) => (
        <span key={name} className="saved-filter">
          <button
            aria-pressed={query === current}
            onClick={() => onSearch(new URLSearchParams(query))}
          >
            {name}
          </button>
          <button aria-label={`Remove the filter ${name}`} onClick={() => store(name, undefined)}>
            <Icon name="close" />
          </button>
        </span>
      ))}
      {current !== '' && <button onClick={() => setNaming(true)}>Save this filter</button>}
      {isNaming && (
        <Dialog title="Save this filter" onClose={() => setNaming(false)}>
          <form
            onSubmit={(event) => {
              event.preventDefault()
              store(new Entries(new FormData(event.currentTarget)).text('name'), current)
            }}
          >
            <div className="dialog-body">
              <Field
                label="Name"
                name="name"
                hint="It stays in this browser, and replaces a filter of the same name."
                maxLength={40}
                required
              />
            </div>
            <div className="dialog-foot">
              <button className="primary">Save</button>
            </div>
          </form>
        </Dialog>
      )}
    </div>
  )
}
