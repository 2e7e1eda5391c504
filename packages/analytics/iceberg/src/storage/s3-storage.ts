import { createWriteStream } from 'node:fs'
import type { Readable } from 'node:stream'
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
import { isTransientS3Failure, s3ClientOptions } from '@samsa/object-store'
import { IcebergError, UnavailableError } from '../errors.ts'
import { isEnabled } from '../metadata.ts'
import type { Properties } from '../metadata.ts'
import type { ByteRange, Storage } from './storage.ts'

interface Place {
  readonly Bucket: string
  readonly Key: string
}

const PRECONDITION_FAILED = 412

const statusOf = (error: unknown): number | undefined =>
  error instanceof S3ServiceException ? error.$metadata.httpStatusCode : undefined

/** Amazon S3 and compatible stores, with the keys of Iceberg's S3FileIO. */
export class S3Storage implements Storage {
  readonly #client: S3Client
  /**
   * It does not repeat a request: the second attempt would find the file of the first, and take it
   * for that of another writer.
   */
  readonly #singleShot: S3Client

  constructor(properties: Properties) {
    const endpoint = properties['s3.endpoint'] ?? process.env['AWS_ENDPOINT_URL']
    const options = s3ClientOptions({
      endpoint,
      region:
        properties['client.region'] ??
        properties['s3.region'] ??
        process.env['AWS_REGION'] ??
        'us-east-1',
      pathStyle: isEnabled(properties['s3.path-style-access'], endpoint !== undefined),
      accessKeyId: properties['s3.access-key-id'],
      secretAccessKey: properties['s3.secret-access-key'],
      sessionToken: properties['s3.session-token'],
      timeoutMs: 60_000,
    })
    this.#client = new S3Client(options)
    this.#singleShot = new S3Client({ ...options, maxAttempts: 1 })
  }

  read(location: string, range?: ByteRange): Promise<Buffer | undefined> {
    return at('read', location, async (place) => {
      try {
        const Range = range && `bytes=${range.start}-${range.end - 1}`
        const { Body } = await this.#client.send(new GetObjectCommand({ ...place, Range }))
        return Buffer.from((await Body?.transformToByteArray()) ?? [])
      } catch (error) {
        if (error instanceof NoSuchKey) return undefined
        throw error
      }
    })
  }

  async write(location: string, Body: Uint8Array): Promise<void> {
    await at('write', location, (place) =>
      this.#client.send(new PutObjectCommand({ ...place, Body })),
    )
  }

  create(location: string, Body: Uint8Array): Promise<boolean> {
    return at('write', location, async (place) => {
      try {
        await this.#singleShot.send(new PutObjectCommand({ ...place, Body, IfNoneMatch: '*' }))
        return true
      } catch (error) {
        if (statusOf(error) === PRECONDITION_FAILED) return false
        throw error
      }
    })
  }

  list(folder: string, prefix: string): Promise<string[]> {
    return at('list', folder, async ({ Bucket, Key: parent }) => {
      const names: string[] = []
      for await (const { Contents = [] } of paginateListObjectsV2(
        { client: this.#client },
        { Bucket, Prefix: `${parent}/${prefix}` },
      ))
        for (const { Key = '' } of Contents) names.push(Key.slice(parent.length + 1))
      return names
    })
  }

  async delete(location: string): Promise<void> {
    await at('delete', location, (place) => this.#client.send(new DeleteObjectCommand(place)))
  }

  localPath(location: string, spare: string): Promise<string> {
    return at('read', location, async (place) => {
      const { Body } = await this.#client.send(new GetObjectCommand(place))
      await pipeline(Body as Readable, createWriteStream(spare))
      return spare
    })
  }

  close(): void {
    this.#client.destroy()
    this.#singleShot.destroy()
  }
}

async function at<T>(
  verb: string,
  location: string,
  action: (place: Place) => Promise<T>,
): Promise<T> {
  const [, , Bucket = '', ...path] = location.split('/')
  try {
    return await action({ Bucket, Key: path.join('/') })
  } catch (cause) {
    // A catalog sends new credentials when the table is loaded again.
    const isTransient =
      isTransientS3Failure(cause, statusOf(cause)) ||
      (cause instanceof Error && cause.name === 'ExpiredToken')
    throw new (isTransient ? UnavailableError : IcebergError)(
      `Cannot ${verb} ${location}: ${String(cause)}`,
      { cause },
    )
  }
}
