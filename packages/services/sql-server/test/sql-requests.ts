import assert from 'node:assert/strict'

// oxlint-disable-next-line typescript/no-explicit-any -- the tests check the shapes
export type Json = any

export const EARLIEST = { 'auto.offset.reset': 'earliest' }

export interface OpenStream extends Disposable {
  readonly header: Json
  /** Resolves to the next line as JSON, and to undefined after the last. */
  next(): Promise<Json>
}

/** Requests to a SQL server, with `fetch`. */
export class SqlRequests {
  readonly url: string
  readonly #headers: Record<string, string>

  constructor(url: string, headers: Record<string, string> = {}) {
    this.url = url
    this.#headers = headers
  }

  with(headers: Record<string, string>): SqlRequests {
    return new SqlRequests(this.url, { ...this.#headers, ...headers })
  }

  as(user: string, password = `${user}-secret`): SqlRequests {
    return this.with({ authorization: `Basic ${btoa(`${user}:${password}`)}` })
  }

  /** With a body it is a POST. */
  async send(path: string, body?: unknown): Promise<{ status: number; text: string; json: Json }> {
    const response = await this.#fetch(path, body)
    const text = await response.text()
    return {
      status: response.status,
      text,
      get json() {
        return JSON.parse(text)
      },
    }
  }

  /** Resolves to the entities. */
  async run(ksql: string, streamsProperties: object = {}): Promise<Json[]> {
    const { status, text, json } = await this.send('/ksql', { ksql, streamsProperties })
    assert.equal(status, 200, text)
    return json
  }

  /** Resolves to the status and the message of a request that must fail. */
  async failure(ksql: string, path = '/ksql'): Promise<string> {
    const { status, text, json } = await this.send(path, { ksql })
    assert.notEqual(status, 200, text)
    return `${status} ${json.message}`
  }

  /** Resolves to all lines of a query that ends, without the header. */
  async rows(sql: string, properties: object = EARLIEST): Promise<Json[]> {
    const { status, text } = await this.send('/query-stream', { sql, properties })
    assert.equal(status, 200, text)
    const lines = text.trimEnd().split('\n')
    return lines.slice(1).map((line) => JSON.parse(line))
  }

  async open(sql: string, properties: object = {}): Promise<OpenStream> {
    const stop = new AbortController()
    const response = await this.#fetch('/query-stream', { sql, properties }, stop.signal)
    if (response.status !== 200) assert.fail(`${response.status} ${await response.text()}`)
    const reader = (response.body ?? assert.fail()).pipeThrough(new TextDecoderStream()).getReader()
    const lines = ['']
    const next = async (): Promise<Json> => {
      while (lines.length === 1) {
        const { value } = await reader.read()
        if (value === undefined) return undefined
        lines.push(...`${lines.pop()}${value}`.split('\n'))
      }
      return JSON.parse(lines.shift() ?? '')
    }
    return { header: await next(), next, [Symbol.dispose]: () => stop.abort() }
  }

  /** Resolves to the description of a persistent query. */
  async explain(id: string): Promise<Json> {
    return (await this.run(`EXPLAIN ${id};`))[0].queryDescription
  }

  async metric(series: string): Promise<number> {
    const lines = (await this.send('/metrics')).text.split('\n')
    return Number(lines.find((line) => line.startsWith(`samsa_sql_${series} `))?.split(' ')[1])
  }

  #fetch(path: string, body: unknown, signal: AbortSignal | null = null): Promise<Response> {
    const text = typeof body === 'string' ? body : JSON.stringify(body)
    const post = body === undefined ? {} : { method: 'POST', body: text }
    return fetch(this.url + path, { headers: this.#headers, signal, ...post })
  }
}
