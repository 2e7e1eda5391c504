import type { LogLine } from '@samsa/node-runtime'

export interface StartFacts {
  readonly listeners: readonly string[]
  readonly directories: readonly string[]
  readonly http: string | undefined
  readonly registry?: string | undefined
  readonly isHttps?: boolean
}

/** The text that a node shows in a terminal after its start: addresses, data directories and how to stop it. */
export function startPage({ listeners, directories, http, registry, isHttps }: StartFacts): string {
  return pageOf('Samsa is running.', [
    ['Kafka', listeners.join(', ')],
    ...(registry === undefined ? [] : [['Schemas', registry] as const]),
    ['Data', directories.join(', ')],
    ['Metrics', http === undefined ? 'not served' : `${isHttps === true ? 'https' : 'http'}://${http}/metrics`],
    ['Stop', 'Ctrl-C'],
  ])
}

export function pageOf(title: string, rows: readonly (readonly [name: string, value: string])[]): string {
  return `\n${title}\n\n${rows.map(([name, value]) => `  ${name.padEnd(9)}${value}`).join('\n')}\n\n`
}

/** Lines with the same message and topic within this time become one line. */
const GATHER_MS = 100

interface Gathered {
  readonly line: LogLine
  readonly topic: string
  count: number
}

/**
 * The node's log in a terminal: warnings and errors, and after the start also changes of topics, with one line for each topic instead of one for each partition.
 * If standard output is not a terminal, the node writes Kafka's log lines instead.
 */
export class TerminalLog {
  readonly #write: (text: string) => void
  readonly #gathered = new Map<string, Gathered>()
  #isReady = false
  #timer: NodeJS.Timeout | undefined

  constructor(write: (text: string) => void) {
    this.#write = write
  }

  /** The start page is shown: changes of topics are printed from now on. */
  ready(): void {
    this.#isReady = true
  }

  take(line: LogLine): void {
    if (line.level !== 'INFO') {
      if (line.level !== 'DEBUG' && line.level !== 'TRACE') this.#write(`${timeOf(line)} ${line.level} ${line.message}${factsOf(line)}\n`)
      return
    }
    const { partition } = line.fields
    if (!this.#isReady || typeof partition !== 'string') return
    const topic = partition.replace(/-\d+$/, '')
    const key = `${line.message} ${topic}`
    const known = this.#gathered.get(key)
    if (known === undefined) this.#gathered.set(key, { line, topic, count: 1 })
    else known.count++
    this.#timer ??= setTimeout(() => this.flush(), GATHER_MS).unref()
  }

  flush(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    for (const { line, topic, count } of this.#gathered.values())
      this.#write(`${timeOf(line)} ${line.message}: ${topic}, ${count} partition${count === 1 ? '' : 's'}\n`)
    this.#gathered.clear()
  }
}

function timeOf({ atMs }: LogLine): string {
  return new Date(atMs).toTimeString().slice(0, 8)
}

function factsOf({ fields }: LogLine): string {
  const facts = Object.entries(fields).map(([name, value]) => `${name}=${value instanceof Error ? value.message : String(value)}`)
  return facts.length === 0 ? '' : ` (${facts.join(', ')})`
}
