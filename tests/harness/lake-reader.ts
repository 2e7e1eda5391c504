// DuckDB and PyIceberg in one long-lived process, for tests that read the same tables many times.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { icebergPython, programsDir } from './artifacts.ts'
import { exited, start } from './children.ts'
import type { S3Server } from './servers/s3.ts'

/**
 * A value as DuckDB prints it in JSON, but a number is a string with all its digits. A time is like
 * `2024-02-29 12:34:56.789+00`, and bytes are like `ab\x00`. A map is an object.
 */
export type LakeValue = string | boolean | null | readonly LakeValue[] | LakeRow
export interface LakeRow {
  readonly [column: string]: LakeValue
}

/** The rows of an Iceberg table, by the program that has read them. */
export type IcebergRows = Readonly<Record<'PyIceberg' | 'DuckDB', readonly LakeRow[]>>

export class LakeReader implements AsyncDisposable {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #lines: AsyncIterator<string, undefined>
  readonly #bucket: string
  readonly #tables = new Map<string, { readonly version: string; readonly rows: IcebergRows }>()
  readonly #objects = new Map<string, readonly LakeRow[]>()
  #errors = ''

  private constructor(python: string, bucket: string) {
    this.#bucket = bucket
    this.#child = start(python, [join(programsDir, 'python/lake_reader.py')])
    this.#child.stderr.on(
      'data',
      (chunk) => (this.#errors = `${this.#errors}${chunk}`.slice(-3000)),
    )
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]()
  }

  static async start({ port, connectorConfig: config }: S3Server): Promise<LakeReader> {
    const reader = new LakeReader(await icebergPython(), config['s3.bucket.name'])
    const credentials = [config['aws.access.key.id'], config['aws.secret.access.key']]
    await reader.#call('log_in', `127.0.0.1:${port}`, ...credentials)
    return reader
  }

  /** Reads the table in a folder, if it has changed. A table that does not exist has no rows. */
  async iceberg(folder: string): Promise<IcebergRows> {
    const hint = join(folder, 'metadata/version-hint.text')
    if (!existsSync(hint)) return { PyIceberg: [], DuckDB: [] }
    const version = `${readFileSync(hint, 'utf8')} ${statSync(hint).mtimeMs}`
    if (this.#tables.get(folder)?.version !== version)
      this.#tables.set(folder, { version, rows: await this.#call('iceberg', folder) })
    return this.#tables.get(folder)!.rows
  }

  /**
   * The rows of the Parquet objects that match a pattern such as `topics/orders/**`, by their URLs
   * and in the order of those. DuckDB reads each object once.
   */
  async parquet(pattern: string): Promise<Map<string, readonly LakeRow[]>> {
    const urls = await this.#call<string[]>('files', `s3://${this.#bucket}/${pattern}`)
    for (const url of urls)
      if (!this.#objects.has(url)) this.#objects.set(url, await this.#call('parquet', url))
    return new Map(urls.sort().map((url) => [url, this.#objects.get(url)!]))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL')
    await exited(this.#child)
  }

  async #call<T>(...request: string[]): Promise<T> {
    this.#child.stdin.write(`${JSON.stringify(request)}\n`)
    const { value } = await this.#lines.next()
    if (value === undefined) throw new Error(`the reader has exited\n${this.#errors}`)
    const { result, error }: { result: T; error?: string } = JSON.parse(value)
    if (error !== undefined) throw new Error(`${request.slice(0, 2).join(' ')}: ${error}`)
    return result
  }
}
