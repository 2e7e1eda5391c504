import { memo, useLayoutEffect, useMemo, useRef, useState, useSyncExternalStore } from 'react'
import type { KeyboardEvent } from 'react'
import { flushSync } from 'react-dom'

import type { Message, Payload } from '../../data/api.ts'
import { ColoredJson } from '../../components/code.tsx'
import { exactTime, zoned } from '../../text/figures.ts'
import { fieldsOf } from '../../text/message-fields.ts'
import { idOf } from './search.ts'

const PREVIEW_LENGTH = 160
const SPARE_ROWS = 5
const PAGE_ROWS = 10
/** As in views.css, where a row has three lines below this width. */
const narrow = matchMedia('(width < 52rem)')

function subscribeToWidth(listener: () => void): () => void {
  narrow.addEventListener('change', listener)
  return () => narrow.removeEventListener('change', listener)
}

interface MessageListProps {
  messages: readonly Message[]
  /** The paths of the fields that are shown in place of the value. */
  columns: readonly string[]
  /**
   * How many have been put in front. A message keeps its *position*, which is its index less this
   * number.
   */
  arrived: number
  onOpen: (id: string) => void
}

/** Renders only the rows in view. The list is one tab stop, and the arrow keys move within it. */
export function MessageList({ messages, columns, arrived, onOpen }: MessageListProps) {
  const scroller = useRef<HTMLDivElement>(null)
  const rowHeight = useSyncExternalStore(subscribeToWidth, () => (narrow.matches ? 72 : 34))
  // Both are positions. Without them the list stays at its top.
  const [top, setTop] = useState<number>()
  const [focused, setFocused] = useState<number>()
  const indexOf = (position: number | undefined): number =>
    position === undefined ? 0 : Math.max(0, Math.min(position + arrived, messages.length - 1))

  // New messages must not move the rows that the user has scrolled to.
  const arrivedBefore = useRef(arrived)
  useLayoutEffect(() => {
    if (top !== undefined)
      scroller.current?.scrollBy(0, (arrived - arrivedBefore.current) * rowHeight)
    arrivedBefore.current = arrived
  })

  const tabStop = indexOf(focused ?? top)
  const move = (event: KeyboardEvent): void => {
    const step = {
      ArrowDown: 1,
      ArrowUp: -1,
      PageDown: PAGE_ROWS,
      PageUp: -PAGE_ROWS,
      End: Infinity,
      Home: -Infinity,
    }[event.key]
    if (step === undefined) return
    event.preventDefault()
    flushSync(() => setFocused(tabStop + step - arrived))
    scroller.current?.querySelector<HTMLElement>('[tabindex="0"]')?.focus()
  }
  const inView = Array.from(
    { length: Math.ceil(innerHeight / rowHeight) + SPARE_ROWS },
    (_, row) => indexOf(top) - SPARE_ROWS + row,
  )
  const rendered = [...new Set([...inView, tabStop])].sort((left, right) => left - right)
  return (
    <>
      <div className="message titles" aria-hidden>
        {[zoned('Time'), 'Partition', 'Offset', 'Key'].map((title) => (
          <span key={title}>{title}</span>
        ))}
        <span className="field-cells">
          {(columns.length === 0 ? ['Value'] : columns).map((path) => (
            <span key={path} title={path}>
              {path.replace(/^value\./, '')}
            </span>
          ))}
        </span>
      </div>
      <div
        ref={scroller}
        className="message-list"
        onKeyDown={move}
        onScroll={({ currentTarget: { scrollTop } }) =>
          setTop(scrollTop <= 0 ? undefined : Math.floor(scrollTop / rowHeight) - arrived)
        }
      >
        <ul aria-label="Messages" style={{ height: messages.length * rowHeight }}>
          {rendered.map((index) => {
            const message = messages[index]
            if (message === undefined) return null
            return (
              <li
                key={index - arrived}
                aria-posinset={index + 1}
                aria-setsize={messages.length}
                style={{ top: index * rowHeight, height: rowHeight }}
              >
                <button
                  className="message"
                  tabIndex={index === tabStop ? 0 : -1}
                  onFocus={() => setFocused(index - arrived)}
                  onClick={() => onOpen(idOf(message))}
                >
                  <Cells message={message} />
                  {columns.length === 0 ? (
                    <Preview part="value" payload={message.value} />
                  ) : (
                    <FieldCells message={message} columns={columns} />
                  )}
                </button>
              </li>
            )
          })}
        </ul>
      </div>
    </>
  )
}

const Cells = memo(({ message }: { message: Message }) => (
  <>
    <span>{exactTime(message.timestampMs)}</span>
    <span>
      <span className="unseen">partition </span>
      {message.partition}
    </span>
    <span>
      <span className="unseen">offset </span>
      {message.offset}
    </span>
    <Preview part="key" payload={message.key} />
  </>
))

function FieldCells({ message, columns }: { message: Message; columns: readonly string[] }) {
  const fields = useMemo(() => fieldsOf(message), [message])
  return (
    <code className="field-cells">
      {columns.map((path) => (
        <span key={path}>
          <span className="unseen">{path} </span>
          {fields.get(path)?.slice(0, PREVIEW_LENGTH) ?? '–'}
        </span>
      ))}
    </code>
  )
}

const Preview = memo(({ part, payload }: { part: string; payload: Payload | null }) => {
  const text =
    (payload?.isOverLimit ? payload.error : payload?.text)?.slice(0, PREVIEW_LENGTH) ?? ''
  return (
    <code>
      <span className="unseen">{part} </span>
      {payload === null ? (
        <i className="muted">null</i>
      ) : payload.isJson ? (
        <ColoredJson text={text} />
      ) : (
        text
      )}
    </code>
  )
})
