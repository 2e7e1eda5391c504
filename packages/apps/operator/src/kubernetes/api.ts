import { readFile } from 'node:fs/promises'
import { parseJsonObject } from '@samsa/auth'
import { nodeWeb } from '@samsa/node-runtime'
import type { WebRequest } from '@samsa/ports'
import { addressText } from '@samsa/stdx'
import { KINDS } from './objects.ts'
import type { Kind, Manifest, Stored } from './objects.ts'

export interface ApiServer {
  readonly host: string
  readonly port: number
  readonly ca: string
  /** It is read for each request, because the kubelet replaces the token. */
  readonly tokenFile: string
}

/** The API server has rejected a request. */
class ApiError extends Error {
  override readonly name = 'ApiError'
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

const TIMEOUT_MS = 30_000
const MAX_RESPONSE_BYTES = 256 * 2 ** 20
const MANAGER = 'fieldManager=samsa-operator'

/**
 * The objects of one namespace. Calls reject with an ApiError, or with the error of the connection.
 */
export class Api {
  readonly namespace: string
  readonly #server: ApiServer

  constructor(server: ApiServer, namespace: string) {
    this.namespace = namespace
    this.#server = server
  }

  async get<T extends Stored>(kind: Kind, name: string): Promise<T | undefined> {
    return await unless(
      [404],
      this.#send<T>('GET', `${this.#path(kind)}/${encodeURIComponent(name)}`),
    )
  }

  async list<T extends Stored>(kind: Kind, labelSelector: string): Promise<T[]> {
    return (
      await this.#send<{ items: T[] }>(
        'GET',
        `${this.#path(kind)}?labelSelector=${encodeURIComponent(labelSelector)}`,
      )
    ).items
  }

  /** Rejects with the status 409 if the object exists. */
  async create<T extends Stored>(manifest: Manifest): Promise<T> {
    return await this.#send('POST', this.#path(manifest.kind), {
      apiVersion: KINDS[manifest.kind][0],
      ...manifest,
    })
  }

  /**
   * Server-side apply: creates the object, or sets these fields and removes those that the operator
   * has set before.
   */
  async apply<T extends Stored>(manifest: Manifest): Promise<T> {
    const path = `${this.#path(manifest.kind)}/${manifest.metadata.name}?${MANAGER}&force=true`
    return await this.#send(
      'PATCH',
      path,
      { apiVersion: KINDS[manifest.kind][0], ...manifest },
      'application/apply-patch+yaml',
    )
  }

  /**
   * A JSON merge patch (RFC 7386). With `metadata.resourceVersion` it rejects with the status 409
   * if the object has changed.
   */
  async patch<T extends Stored>(
    kind: Kind,
    name: string,
    changes: object,
    part: '' | '/status' = '',
  ): Promise<T> {
    return await this.#send(
      'PATCH',
      `${this.#path(kind)}/${name}${part}?${MANAGER}`,
      changes,
      'application/merge-patch+json',
    )
  }

  async delete(kind: Kind, name: string): Promise<void> {
    await unless([404], this.#send('DELETE', `${this.#path(kind)}/${name}`))
  }

  /** Deletes this very pod if its PodDisruptionBudget allows that. Returns whether it did. */
  async evict({ metadata: { name, uid } }: Stored): Promise<boolean> {
    const eviction = {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name },
      deleteOptions: { preconditions: { uid } },
    }
    return (
      (await unless(
        [404, 409, 429],
        this.#send('POST', `${this.#path('Pod')}/${name}/eviction`, eviction),
      )) !== undefined
    )
  }

  /** Reports all objects, and then each one that changes or is deleted, for `seconds`. */
  async watch(
    kind: Kind,
    labelSelector: string,
    seconds: number,
    onEvent: (event: { type: string; object: Stored }) => void,
  ): Promise<void> {
    const query = `watch=true&timeoutSeconds=${seconds}&labelSelector=${encodeURIComponent(labelSelector)}`
    const decoder = new TextDecoder()
    let rest = ''
    const onBody = (chunk: Uint8Array): void => {
      const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n')
      rest = lines.pop() ?? ''
      for (const event of lines.map((line) => JSON.parse(line))) {
        if (event.type === 'ERROR') throw new ApiError(event.object.code, event.object.message)
        onEvent(event)
      }
    }
    const timeoutMs = seconds * 1000 + TIMEOUT_MS
    await this.#request(`${this.#path(kind)}?${query}`, { timeoutMs, onBody })
  }

  #path(kind: Kind): string {
    const [version, plural] = KINDS[kind]
    return `/${version === 'v1' ? 'api' : 'apis'}/${version}/namespaces/${this.namespace}/${plural}`
  }

  async #send<T>(
    method: string,
    path: string,
    body?: object,
    type = 'application/json',
  ): Promise<T> {
    const content = body && { headers: { 'content-type': type }, body: JSON.stringify(body) }
    return JSON.parse(await this.#request(path, { method, ...content }))
  }

  async #request(path: string, request: Partial<WebRequest>): Promise<string> {
    const { ca, tokenFile } = this.#server
    const { status, body } = await nodeWeb.request({
      timeoutMs: TIMEOUT_MS,
      ...request,
      url: `https://${addressText(this.#server)}${path}`,
      headers: { ...request.headers, authorization: `Bearer ${await readFile(tokenFile, 'utf8')}` },
      maxResponseBytes: MAX_RESPONSE_BYTES,
      tls: { nodeOptions: { ca } },
      proxy: false,
      isRepeatable: request.method !== 'POST',
    })
    if (status < 300) return body
    const message = parseJsonObject(body)?.['message']
    throw new ApiError(status, typeof message === 'string' ? message : `status ${status}`)
  }
}

/** Resolves to undefined if the API server responds with one of the statuses. */
export async function unless<T>(
  statuses: readonly number[],
  call: Promise<T>,
): Promise<T | undefined> {
  return await call.catch((error: unknown) =>
    error instanceof ApiError && statuses.includes(error.status)
      ? undefined
      : Promise.reject(error),
  )
}
