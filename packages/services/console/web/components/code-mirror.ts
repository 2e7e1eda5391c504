// Only `code-editor.tsx` imports this file, and only on demand.
import { autocompletion, closeBrackets } from '@codemirror/autocomplete'
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands'
import { json } from '@codemirror/lang-json'
import { PostgreSQL } from '@codemirror/lang-sql'
import {
  bracketMatching,
  HighlightStyle,
  StreamLanguage,
  syntaxHighlighting,
} from '@codemirror/language'
import { protobuf } from '@codemirror/legacy-modes/mode/protobuf'
import { Compartment, Transaction } from '@codemirror/state'
import type { Extension } from '@codemirror/state'
import { Decoration, EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view'
import { tags } from '@lezer/highlight'

export interface EditorOptions {
  label: string
  language: 'sql' | 'json' | 'protobuf' | 'text'
  /** For SQL. `isExplicit` means that the user has pressed Ctrl+Space. */
  complete?:
    | ((text: string, offset: number, isExplicit: boolean) => Promise<Completions>)
    | undefined
  /** The word there is marked. Both numbers start at 1. */
  errorAt?: { line: number; column: number } | undefined
  placeholder?: string | undefined
  rows: number
}

/** Each option replaces the text from `from` to the cursor with `apply`, or else with its label. */
export interface Completions {
  from: number
  options: { label: string; detail: string; apply?: string; boost?: number }[]
}

export interface Editor {
  configure(options: EditorOptions): void
  /** Replaces the text, without a call of `onEdit`. */
  show(text: string): void
  destroy(): void
}

const COLORS = HighlightStyle.define([
  { tag: tags.keyword, color: 'var(--warning)' },
  { tag: tags.string, color: 'var(--accent)' },
  { tag: [tags.number, tags.bool, tags.null, tags.typeName], color: 'var(--note)' },
  { tag: [tags.propertyName, tags.comment], color: 'var(--muted)' },
])

const THEME = EditorView.theme({
  '&': { maxHeight: '26rem' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { font: 'inherit' },
  '.cm-content': { padding: '5px 0', caretColor: 'var(--text)' },
  '.cm-line': { padding: '0 10px' },
  '.cm-gutters': { border: 'none', background: 'none', color: 'var(--muted)' },
  '.cm-placeholder': { color: 'var(--muted)' },
  '.cm-error': {
    background: 'var(--critical-soft)',
    textDecoration: 'underline wavy var(--critical)',
  },
  '.cm-completionDetail': { fontStyle: 'normal', fontSize: '85%' },
  '.cm-tooltip': { border: '1px solid var(--outline)', background: 'var(--surface)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li[aria-selected]': {
    background: 'var(--accent)',
    color: 'var(--on-accent)',
  },
})

/** Tab leaves the editor, and Ctrl+Enter is for the view. */
const KEYS = keymap.of([
  ...defaultKeymap.filter(({ key }) => key !== 'Mod-Enter'),
  ...historyKeymap,
])

/** Chromium would keep the color of the replaced text in an inline style, which the policy forbids. */
const REPLACE_SELECTION = EditorView.domEventHandlers({
  beforeinput(event, view) {
    // Only Chromium has this method. In a shadow root the event has no target ranges.
    const selected: Selection | undefined = Object(view.root).getSelection?.()
    const isTyping = event.inputType === 'insertText' && selected?.type === 'Range'
    if (!isTyping || event.data === null) return false
    const range = selected.getRangeAt(0)
    const from = view.posAtDOM(range.startContainer, range.startOffset)
    const to = view.posAtDOM(range.endContainer, range.endOffset)
    const insert = view.state.toText(event.data)
    const selection = { anchor: from + insert.length }
    view.dispatch({ changes: { from, to, insert }, selection, userEvent: 'input.type' })
    return true
  },
})

/**
 * In a document CodeMirror adds a `style` element, which the content security policy forbids. In a
 * shadow root it constructs a style sheet.
 */
export function mountEditor(host: HTMLElement, onEdit: (text: string) => void): Editor {
  const root = host.attachShadow({ mode: 'open' })
  const configuration = new Compartment()
  const edits = EditorView.updateListener.of(({ docChanged, transactions, state }) => {
    const isShown = transactions.some((transaction) => transaction.annotation(Transaction.remote))
    if (docChanged && !isShown) onEdit(state.doc.toString())
  })
  const view = new EditorView({
    root,
    parent: root,
    extensions: [
      configuration.of([]),
      history(),
      KEYS,
      THEME,
      syntaxHighlighting(COLORS),
      EditorView.lineWrapping,
      REPLACE_SELECTION,
      edits,
    ],
  })
  return {
    configure: (options) =>
      view.dispatch({ effects: configuration.reconfigure(extensionsFor(options)) }),
    show(text) {
      const { doc } = view.state
      if (text === doc.toString()) return
      view.dispatch({
        changes: { from: 0, to: doc.length, insert: text },
        // An undo must not empty a field that was filled at its start.
        annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(doc.length > 0)],
      })
    },
    destroy: () => view.destroy(),
  }
}

function extensionsFor(options: EditorOptions): Extension {
  const { label, language, complete, errorAt, rows } = options
  const attributes = {
    'aria-label': label,
    tabindex: '0',
    style: `min-height: calc(${rows}lh + 10px)`,
  }
  const common = [
    EditorView.contentAttributes.of(attributes),
    options.placeholder ? placeholder(options.placeholder) : [],
    rows > 1 ? lineNumbers() : [],
  ]
  if (language === 'text') return common
  const code = [common, bracketMatching(), closeBrackets()]
  if (language !== 'sql')
    return [code, language === 'json' ? json() : StreamLanguage.define(protobuf)]
  return [
    code,
    PostgreSQL.language,
    complete ? completion(complete) : [],
    errorAt ? errorMark(errorAt) : [],
  ]
}

/** No option is selected at first, so that Enter begins a line. */
function completion(complete: NonNullable<EditorOptions['complete']>): Extension {
  return autocompletion({
    override: [({ state, pos, explicit }) => complete(state.doc.toString(), pos, explicit)],
    icons: false,
    selectOnOpen: false,
  })
}

/** At the end of a line, the last character is marked. */
function errorMark({ line, column }: NonNullable<EditorOptions['errorAt']>): Extension {
  return EditorView.decorations.compute(['doc'], (state) => {
    const row = state.doc.line(Math.min(Math.max(line, 1), state.doc.lines))
    if (row.length === 0) return Decoration.none
    const from = Math.min(row.from + Math.max(column - 1, 0), row.to - 1)
    const to = Math.max(state.wordAt(from)?.to ?? 0, from + 1)
    return Decoration.set(Decoration.mark({ class: 'cm-error' }).range(from, to))
  })
}
