import { randomUUID } from 'node:crypto'
import {
  CreateBucketCommand,
  GetObjectCommand,
  ListBucketsCommand,
  paginateListObjectsV2,
  S3Client,
} from '@aws-sdk/client-s3'
import { freePort } from '../nodes.ts'
import { condaPackage, Server } from './server.ts'

const Bucket = 'lake'

/** Resolves to the folder of the package. */
export const installMinio = (): Promise<string> =>
  condaPackage('minio-server', '2025.01.20.14.49.07')

/** MinIO with one bucket. */
export class S3Server extends Server {
  readonly url = `http://127.0.0.1:${this.port}`
  readonly #credentials = { accessKeyId: 'samsa', secretAccessKey: randomUUID() }
  readonly #client = new S3Client({
    endpoint: this.url,
    region: 'us-east-1',
    forcePathStyle: true,
    credentials: this.#credentials,
  })
  readonly connectorConfig = {
    'connector.class': 'io.confluent.connect.s3.S3SinkConnector',
    'store.url': this.url,
    's3.bucket.name': Bucket,
    'aws.access.key.id': this.#credentials.accessKeyId,
    'aws.secret.access.key': this.#credentials.secretAccessKey,
  }

  /** For a broker's properties. */
  readonly tieredSettings = {
    'rsm.config.url': `s3://${Bucket}/tiered`,
    'rsm.config.s3.endpoint': this.url,
    'rsm.config.s3.access.key.id': this.#credentials.accessKeyId,
    'rsm.config.s3.secret.access.key': this.#credentials.secretAccessKey,
  }

  static async start(): Promise<S3Server> {
    const server = await new S3Server(await freePort()).start()
    await server.#client.send(new CreateBucketCommand({ Bucket }))
    return server
  }

  /** The sizes of all objects. */
  async sizes(): Promise<number[]> {
    const pages = await Array.fromAsync(paginateListObjectsV2({ client: this.#client }, { Bucket }))
    return pages.flatMap(({ Contents = [] }) => Contents.map(({ Size = 0 }) => Size))
  }

  /** The objects by key, in the order of the keys, without the connector's journals. */
  async objects(prefix = ''): Promise<Map<string, Buffer>> {
    const objects = new Map<string, Buffer>()
    for await (const { Contents = [] } of paginateListObjectsV2(
      { client: this.#client },
      { Bucket, Prefix: prefix },
    ))
      for (const { Key = '' } of Contents) {
        if (Key.includes('_journal/')) continue
        const { Body } = await this.#client.send(new GetObjectCommand({ Bucket, Key }))
        objects.set(Key, Buffer.from((await Body?.transformToByteArray()) ?? []))
      }
    return objects
  }

  async count(prefix: string): Promise<number> {
    let count = 0
    for await (const { KeyCount = 0 } of paginateListObjectsV2(
      { client: this.#client },
      { Bucket, Prefix: prefix },
    ))
      count += KeyCount
    return count
  }

  protected async command() {
    const { accessKeyId, secretAccessKey } = this.#credentials
    return {
      program: `${await installMinio()}/bin/minio`,
      args: [
        'server',
        '--quiet',
        '--address',
        `127.0.0.1:${this.port}`,
        '--certs-dir',
        'certs',
        'data',
      ],
      env: {
        MINIO_ROOT_USER: accessKeyId,
        MINIO_ROOT_PASSWORD: secretAccessKey,
        MINIO_BROWSER: 'off',
        MINIO_UPDATE: 'off',
      },
    }
  }

  protected async probe(): Promise<void> {
    await this.#client.send(new ListBucketsCommand())
  }
}
