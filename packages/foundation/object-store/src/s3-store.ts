import { createWriteStream } from 'node:fs'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'

import {
  DeleteObjectCommand,
  GetObjectCommand,
  NoSuchKey,
  paginateListObjectsV2,
  PutObjectCommand,
  S3Client,
  S3ServiceException,
} from '@aws-sdk/client-s3'
import type { PutObjectCommandInput } from '@aws-sdk/client-s3'
import { createLibraryAgents } from '@samsa/node-runtime/web'
import type { ByteRange, Clock, FileRange, ListedObject, ObjectStore, Timer } from '@samsa/ports'

import { checkKey, memoryFor, readPieces, storeError } from './content.ts'
import type { S3Options } from './s3-options.ts'

/**
 * Content up to this size is signed, which hashes it in one go, and the SDK repeats its request
 * after a failure.
 */
const SMALL_BYTES = 256 * 1024
const TIMEOUT_MS = 30_000
const PRECONDITION_FAILED = 412
const RANGE_NOT_SATISFIABLE = 416

export class S3Store implements ObjectStore {
  readonly url: string
  readonly #client: S3Client
  readonly #bucket: string
  readonly #prefix: string
  readonly #options: S3Options
  readonly #clock: Clock
  #withoutRetries: S3Client | undefined

  constructor(bucket: string, prefix: string, options: S3Options, clock: Clock) {
    this.url = `s3://${bucket}/${prefix}`.slice(0, -1)
    this.#bucket = bucket
    this.#prefix = prefix
    this.#options = options
    this.#clock = clock
    this.#client = this.#openClient()
  }

  put(key: string, content: Uint8Array | FileRange): Promise<void> {
    return this.#attempt('write', key, async (object) => {
      if (content.byteLength > SMALL_BYTES) return this.#stream(object, content)
      const Body = Buffer.concat(await Array.fromAsync(readPieces(content)))
      tagOf(await this.#client.send(this.#putCommand({ ...object, Body })))
    })
  }

  /**
   * Writes in one signed request, which the SDK repeats after a failure, and returns the ETag. With
   * `replaces` the object must have this ETag, or for null must not exist. If not, nothing is
   * written, and the result is undefined.
   */
  putTagged(
    key: string,
    content: Uint8Array,
    replaces?: string | null,
  ): Promise<string | undefined> {
    return this.#putIf(this.#client, key, content, replaces)
  }

  /** Like `put`, but returns false if the object exists. */
  async create(key: string, content: Uint8Array): Promise<boolean> {
    // A second attempt would find the object of the first, and take it for that of another writer.
    this.#withoutRetries ??= withoutKeepAlive(this.#openClient({ maxAttempts: 1 }))
    return (await this.#putIf(this.#withoutRetries, key, content, null)) !== undefined
  }

  async get(key: string, range?: ByteRange, spare?: Uint8Array): Promise<Uint8Array | undefined> {
    return (await this.getTagged(key, range, spare))?.bytes
  }

  getTagged(key: string, range?: ByteRange, spare?: Uint8Array): Promise<TaggedObject | undefined> {
    return this.#attempt('read', key, async (object) => {
      // HTTP has no empty range.
      const Range =
        range && `bytes=${range.position}-${range.position + Math.max(1, range.length) - 1}`
      try {
        const response = await this.#client.send(new GetObjectCommand({ ...object, Range }))
        const pieces = this.#pieces(response.Body)
        const bytes =
          response.ContentLength === undefined
            ? Buffer.concat(await Array.fromAsync(pieces))
            : await collect(pieces, memoryFor(response.ContentLength, spare))
        return { bytes: bytes.subarray(0, range?.length), etag: response.ETag ?? '' }
      } catch (error) {
        if (error instanceof NoSuchKey) return undefined
        if (statusOf(error) === RANGE_NOT_SATISFIABLE) return { bytes: new Uint8Array(), etag: '' }
        throw error
      }
    })
  }

  /** Copies an object, which must exist, to a file. */
  download(key: string, path: string): Promise<void> {
    return this.#attempt('read', key, async (object) => {
      const { Body } = await this.#client.send(new GetObjectCommand(object))
      await pipeline(this.#pieces(Body), createWriteStream(path))
    })
  }

  async list(prefix: string): Promise<ListedObject[]> {
    const found: ListedObject[] = []
    try {
      for await (const page of paginateListObjectsV2(
        { client: this.#client },
        { Bucket: this.#bucket, Prefix: this.#prefix + prefix },
      ))
        for (const { Key = '', Size = 0 } of page.Contents ?? [])
          found.push({ key: Key.slice(this.#prefix.length), sizeBytes: Size })
    } catch (error) {
      throw storeError('list', `${this.url}/${prefix}`, error, isTransient(error))
    }
    return found
  }

  delete(key: string): Promise<void> {
    return this.#attempt(
      'delete',
      key,
      async (object) => void (await this.#client.send(new DeleteObjectCommand(object))),
    )
  }

  close(): void {
    this.#client.destroy()
    this.#withoutRetries?.destroy()
  }

  /** The SDK reads all bodies but those of objects itself, and would wait for them without end. */
  #openClient(limits?: { maxAttempts: number }): S3Client {
    const client = createClient(this.#options, limits)
    client.middlewareStack.add(
      (next, { commandName }) =>
        async (input) => {
          const result = await next(input)
          const response = result.response as RawResponse
          const isObject = commandName === 'GetObjectCommand' && response.statusCode < 300
          if (!isObject) {
            const pieces = await Array.fromAsync(this.#pieces(response.body))
            response.body = Readable.from(pieces, { objectMode: false })
          }
          return result
        },
      { step: 'deserialize', priority: 'low' },
    )
    return client
  }

  #putCommand(input: PutObjectCommandInput): PutObjectCommand {
    const { encryption: ServerSideEncryption, kmsKeyId: SSEKMSKeyId } = this.#options
    return new PutObjectCommand({ ...input, ServerSideEncryption, SSEKMSKeyId })
  }

  #putIf(client: S3Client, key: string, Body: Uint8Array, replaces: string | null | undefined) {
    const condition = replaces === null ? { IfNoneMatch: '*' } : { IfMatch: replaces }
    return this.#attempt('write', key, async (object) => {
      try {
        return tagOf(await client.send(this.#putCommand({ ...object, Body, ...condition })))
      } catch (error) {
        if (replaces !== undefined && statusOf(error) === PRECONDITION_FAILED) return undefined
        throw error
      }
    })
  }

  async #stream(object: ObjectName, content: Uint8Array | FileRange): Promise<void> {
    const pieces = readPieces(content)
    const Body = Readable.from(pieces, { objectMode: false })
    // The SDK does not notice that a body fails: it would wait for the rest of it.
    const failure = new AbortController()
    Body.on('error', (error) => failure.abort(error))
    try {
      const command = this.#putCommand({ ...object, Body, ContentLength: content.byteLength })
      tagOf(await this.#client.send(command, { abortSignal: failure.signal }))
    } catch (error) {
      throw failure.signal.reason ?? error
    } finally {
      // Waits for a read in progress, because the caller may close the file next.
      await pieces.return(undefined)
      Body.destroy()
    }
  }

  /** The SDK's timeout ends with the headers of the response, so the body gets one of its own. */
  async *#pieces(body: unknown): AsyncGenerator<Uint8Array> {
    if (!(body instanceof Readable)) throw new Error('the response has no body')
    const { timeoutMs = TIMEOUT_MS } = this.#options
    const watch = (): Timer =>
      this.#clock.after(timeoutMs, () => body.destroy(new Error(`no data for ${timeoutMs} ms`)))
    let silence = watch()
    try {
      for await (const piece of body) {
        silence.cancel()
        yield piece
        silence = watch()
      }
    } finally {
      silence.cancel()
    }
  }

  async #attempt<Result>(
    action: string,
    key: string,
    call: (object: ObjectName) => Promise<Result>,
  ): Promise<Result> {
    if (this.#options.acceptsAnyKey !== true) checkKey(key)
    try {
      return await call({ Bucket: this.#bucket, Key: this.#prefix + key })
    } catch (error) {
      throw storeError(action, `${this.url}/${key}`, error, isTransient(error))
    }
  }
}

interface ObjectName {
  readonly Bucket: string
  readonly Key: string
}

interface RawResponse {
  readonly statusCode: number
  body: unknown
}

interface TaggedObject {
  readonly bytes: Uint8Array
  readonly etag: string
}

function createClient(options: S3Options, limits?: { maxAttempts: number }): S3Client {
  const { env } = process
  const { accessKeyId, secretAccessKey, sessionToken, timeoutMs = TIMEOUT_MS } = options
  const endpoint = options.endpoint ?? env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL']
  return new S3Client({
    ...limits,
    region: options.region ?? env['AWS_REGION'] ?? 'us-east-1',
    followRegionRedirects: true,
    forcePathStyle: options.pathStyle ?? endpoint !== undefined,
    requestHandler: {
      connectionTimeout: Math.min(timeoutMs, 10_000),
      socketTimeout: timeoutMs,
      ...createLibraryAgents(endpoint),
    },
    // Otherwise the SDK writes to the console, past the node's logging.
    logger: { debug() {}, info() {}, warn() {}, error() {} },
    // Many compatible stores reject Amazon's newer checksums.
    ...(endpoint !== undefined && { endpoint, requestChecksumCalculation: 'WHEN_REQUIRED' }),
    ...(accessKeyId && secretAccessKey
      ? { credentials: { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) } }
      : {}),
  })
}

/** MinIO closes a connection after a failed condition, without saying so in its response. */
function withoutKeepAlive(client: S3Client): S3Client {
  client.middlewareStack.add(
    (next) => (input) => {
      const { headers } = input.request as { headers: Record<string, string> }
      headers['connection'] = 'close'
      return next(input)
    },
    { step: 'build' },
  )
  return client
}

async function collect(pieces: AsyncIterable<Uint8Array>, bytes: Uint8Array): Promise<Uint8Array> {
  let at = 0
  for await (const piece of pieces) {
    bytes.set(piece, at)
    at += piece.length
  }
  if (at < bytes.length) throw new Error(`the response ended after ${at} of ${bytes.length} bytes`)
  return bytes
}

/** The SDK takes any status 200 for a success, also that of a proxy's page. */
function tagOf({ ETag }: { readonly ETag?: string | undefined }): string {
  if (ETag === undefined) throw new Error('the response has no ETag, so it is not that of a store')
  return ETag
}

function statusOf(error: unknown): number | undefined {
  return error instanceof S3ServiceException ? error.$metadata.httpStatusCode : undefined
}

function isTransient(error: unknown): boolean {
  const status = statusOf(error)
  const name = error instanceof Error ? error.name : ''
  if (status === undefined) return name !== 'CredentialsProviderError'
  // The source of temporary credentials renews them. A stalled upload gets the status 400.
  const isNamed = name === 'ExpiredToken' || name === 'RequestTimeout'
  return status >= 500 || [408, 409, 429].includes(status) || isNamed
}
