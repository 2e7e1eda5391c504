import { useEffect, useRef, useState } from 'react'
import type { ComponentProps, KeyboardEventHandler } from 'react'

import type { Editor, EditorOptions } from './code-mirror.ts'
import { Labelled, TextArea } from './fields.tsx'
import type { Labels } from './fields.tsx'

type CodeEditorProps = Labels &
  Pick<ComponentProps<'textarea'>, 'name' | 'onChange'> &
  Pick<EditorOptions, 'language' | 'complete' | 'errorAt' | 'placeholder'> & {
    rows: number
    value?: string
    defaultValue?: string | undefined
    onKeyDown?: KeyboardEventHandler
  }

/**
 * A text area with CodeMirror, which is loaded at its first use. A hidden text area has the value,
 * so forms and their events work as with any other field.
 */
export function CodeEditor(props: CodeEditorProps) {
  const {
    label,
    hint,
    error,
    language,
    complete,
    errorAt,
    placeholder,
    rows,
    onKeyDown,
    ...field
  } = props
  const host = useRef<HTMLDivElement>(null)
  const area = useRef<HTMLTextAreaElement>(null)
  const [editor, setEditor] = useState<Editor>()
  const [hasFailed, setFailed] = useState(false)
  useEffect(() => {
    const mounting = import('./code-mirror.ts').then(({ mountEditor }) => {
      const [parent, target] = [host.current, area.current]
      return parent && target ? mountEditor(parent, (text) => typeInto(target, text)) : undefined
    })
    mounting.then(setEditor, () => setFailed(true))
    return () =>
      void mounting.then(
        (mounted) => mounted?.destroy(),
        () => {},
      )
  }, [])
  useEffect(
    () => editor?.configure({ label, language, complete, errorAt, placeholder, rows }),
    [editor, label, language, complete, errorAt, placeholder, rows],
  )
  useEffect(() => editor?.show(area.current?.value ?? ''), [editor, field.value])
  // The script is gone if the server has been upgraded since the page was loaded.
  if (hasFailed)
    return <TextArea {...{ label, hint, error, rows, placeholder, onKeyDown }} {...field} />
  const control = (attributes: object) => (
    <>
      <div
        {...attributes}
        ref={host}
        className="editor"
        style={{ minHeight: `calc(${rows}lh + 12px)` }}
        aria-busy={editor === undefined}
        onKeyDown={onKeyDown}
      />
      <textarea ref={area} hidden {...field} />
    </>
  )
  return <Labelled label={label} hint={hint} error={error} control={control} />
}

/** React only reports a change that has not gone through its own setter of `value`. */
function typeInto(area: HTMLTextAreaElement, text: string): void {
  Reflect.set(HTMLTextAreaElement.prototype, 'value', text, area)
  area.dispatchEvent(new Event('input', { bubbles: true }))
}
