// HDFS through WebHDFS, the HTTP API that name nodes and HttpFS have.
import { writeFile } from 'node:fs/promises'
import { nodeWeb } from '@samsa/node-runtime'
import type { Random } from '@samsa/ports'
import { javaUuid, messageOf } from '@samsa/stdx'
import { IcebergError, UnavailableError } from '../errors.ts'
import type { Properties } from '../metadata.ts'
import type { ByteRange, Storage } from './storage.ts'

const TIMEOUT_MS = 120_000
const NOT_FOUND = 404
const REDIRECT = 307
const FORBIDDEN = 403
/** Each IOException of Hadoop has status 403. These do not pass by themselves. */
const LASTING_EXCEPTION = /AccessControl|Security|Auth|Token|Path|Directory|AlreadyExists/

type Query = Readonly<Record<string, string>>

const pathOf = (location: string): string => location.replace(/^hdfs:\/\/[^/]*/, '')
const isTrue = (body: Buffer | undefined): boolean =>
  JSON.parse(String(body ?? '{}')).boolean === true

/** Takes `webhdfs.url`, with the addresses of all name nodes, and `webhdfs.user`. */
export class HdfsStorage implements Storage {
  readonly #urls: readonly string[]
  readonly #user: Query
  readonly #random: Random

  constructor({ 'webhdfs.url': urls, 'webhdfs.user': user }: Properties, random: Random) {
    if (urls === undefined)
      throw new IcebergError('HDFS needs webhdfs.url, such as http://namenode:9870')
    this.#urls = urls.split(',').map((url) => url.trim().replace(/\/+$/, ''))
    this.#user = user === undefined ? {} : { 'user.name': user }
    this.#random = random
  }

  read(location: string, range?: ByteRange): Promise<Buffer | undefined> {
    const part = range && { offset: String(range.start), length: String(range.end - range.start) }
    return this.#request('GET', location, { op: 'OPEN', ...part })
  }

  async write(location: string, bytes: Uint8Array): Promise<void> {
    const draft = await this.#upload(location, bytes)
    const query = { op: 'RENAME', destination: pathOf(location), renameoptions: 'OVERWRITE' }
    if ((await this.#request('PUT', draft, query)) === undefined)
      throw new UnavailableError(`${draft} was deleted while it was written`)
  }

  /** HDFS renames atomically, and only to a name that is free. */
  async create(location: string, bytes: Uint8Array): Promise<boolean> {
    const draft = await this.#upload(location, bytes)
    const result = await this.#request('PUT', draft, {
      op: 'RENAME',
      destination: pathOf(location),
    })
    if (isTrue(result)) return true
    // If the draft is gone, an earlier attempt whose response was lost may have renamed it.
    const deleted = await this.#request('DELETE', draft, { op: 'DELETE' })
    if (isTrue(deleted)) return false
    throw new UnavailableError(`It is not known whether ${location} was written`)
  }

  async list(folder: string, prefix: string): Promise<string[]> {
    const listing = await this.#request('GET', folder, { op: 'LISTSTATUS' })
    const files: { pathSuffix: string }[] =
      listing === undefined ? [] : JSON.parse(String(listing)).FileStatuses.FileStatus
    return files.map(({ pathSuffix }) => pathSuffix).filter((name) => name.startsWith(prefix))
  }

  async delete(location: string): Promise<void> {
    await this.#request('DELETE', location, { op: 'DELETE' })
  }

  async localPath(location: string, spare: string): Promise<string> {
    const bytes = await this.read(location)
    if (bytes === undefined) throw new IcebergError(`${location} is missing`)
    await writeFile(spare, bytes)
    return spare
  }

  close(): void {}

  /** Others would see a file while it is written, so it first has a hidden name. */
  async #upload(location: string, bytes: Uint8Array): Promise<string> {
    const draft = location.replace(/[^/]*$/, `.${javaUuid(this.#random)}.tmp`)
    await this.#request('PUT', draft, { op: 'CREATE', createflag: 'CREATE,SYNC_BLOCK' }, bytes)
    return draft
  }

  /** The body of the response; undefined if there is no such file. */
  async #request(
    method: string,
    location: string,
    query: Query,
    body?: Uint8Array,
  ): Promise<Buffer | undefined> {
    const path = pathOf(location).split('/').map(encodeURIComponent).join('/')
    const parameters = new URLSearchParams({ ...query, ...this.#user }).toString()
    const failure = `WebHDFS cannot ${query['op']} ${location}`
    const reasons: string[] = []
    // Of several name nodes, one is active. The others reject each request.
    for (const url of this.#urls) {
      const response = await exchange(method, `${url}/webhdfs/v1${path}?${parameters}`, body).catch(
        (error: Error) => void reasons.push(`${url}: ${messageOf(error)}`),
      )
      if (response === undefined) continue
      const { status, bytes } = response
      if (status < 300) return bytes
      if (status === NOT_FOUND && bytes.includes('FileNotFoundException')) return undefined
      const text = String(bytes)
      const reason = `status ${status}: ${/"message": *"(.*?)(?:\\n|"[,}])/.exec(text)?.[1] ?? 'no reason'}`
      if (!mayPass(status, text)) throw new IcebergError(`${failure}: ${reason}`)
      reasons.push(`${url}: ${reason}`)
    }
    throw new UnavailableError(`${failure}: ${reasons.join('; ')}`)
  }
}

function mayPass(status: number, body: string): boolean {
  if (status !== FORBIDDEN) return status >= 500
  const exception = /"exception": *"(\w+)"/.exec(body)?.[1]
  return exception !== undefined && !LASTING_EXCEPTION.test(exception)
}

/** The name node redirects a request for content to a data node, which gets the body. */
async function exchange(
  method: string,
  url: string,
  body: Uint8Array | undefined,
): Promise<{ status: number; bytes: Buffer }> {
  const chunks: Uint8Array[] = []
  const request = {
    method,
    headers: { 'content-type': 'application/octet-stream' },
    timeoutMs: TIMEOUT_MS,
    onBody: (chunk: Uint8Array) => void chunks.push(chunk),
  }
  let response = await nodeWeb.request({ ...request, url })
  if (response.status === REDIRECT)
    response = await nodeWeb.request({
      ...request,
      url: String(response.headers?.['location']),
      body,
    })
  return { status: response.status, bytes: Buffer.concat([...chunks, Buffer.from(response.body)]) }
}
