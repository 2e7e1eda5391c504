import { useState } from 'react'
import { useSearchParams } from 'react-router'

import type { Message } from '../../data/api.ts'
import { Dialog } from '../../components/dialog.tsx'
import { Checkbox } from '../../components/fields.tsx'
import { fieldsOf } from '../../text/message-fields.ts'

const SAMPLED_MESSAGES = 200
const MAX_FIELDS = 200

/** The paths of the fields that the list shows in place of the value. */
export function useColumns(): string[] {
  return useSearchParams()[0].getAll('column')
}

export function ColumnChoice({ messages }: { messages: readonly Message[] }) {
  const [address, setAddress] = useSearchParams()
  const columns = useColumns()
  /** Set while the dialog is open. New messages do not change it. */
  const [paths, setPaths] = useState<string[]>()
  const open = (): void => {
    const found = messages
      .slice(0, SAMPLED_MESSAGES)
      .flatMap((message) => [...fieldsOf(message).keys()])
    setPaths([...new Set([...columns, ...found])].slice(0, MAX_FIELDS))
  }
  const choose = (path: string, isShown: boolean): void => {
    const next = new URLSearchParams(address)
    next[isShown ? 'append' : 'delete']('column', path)
    setAddress(next, { replace: true })
  }
  return (
    <>
      <button onClick={open}>Columns</button>
      {paths && (
        <Dialog title="Fields as columns" onClose={() => setPaths(undefined)}>
          <div className="dialog-body">
            {paths.length === 0 && <p>These messages have no fields and no headers.</p>}
            {paths.map((path) => (
              <Checkbox
                key={path}
                label={path}
                checked={columns.includes(path)}
                onChange={(event) => choose(path, event.target.checked)}
              />
            ))}
          </div>
          <div className="dialog-foot">
            <button className="primary" onClick={() => setPaths(undefined)}>
              Done
            </button>
          </div>
        </Dialog>
      )}
    </>
  )
}
