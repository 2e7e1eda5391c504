import { rejectWith } from '@samsa/http'
import type { Clock, Web, World } from '@samsa/ports'
import type { BoundedRecord } from '@samsa/protocol'
import { compileDisplayDecoder, InvalidSchemaError } from '@samsa/schema'
import {
  jsonWriter,
  latestInSubject,
  RegistryError,
  RegistryUnavailableError,
  schemaDeserializer,
  SchemaRegistryClient,
  unlessMissing,
  WITHOUT_KEYS,
} from '@samsa/serde'
import type { SchemaDeserializer } from '@samsa/serde'
import { messageOf, present } from '@samsa/stdx'
import type { GatewayOptions } from '../options.ts'
import type { Part } from './formats.ts'

type Encode = (json: unknown) => Buffer

/** A new version of a subject is used after this time. */
const LATEST_MS = 10_000

/**
 * The format `schema`: Confluent's wire format with Avro, JSON Schema or Protobuf. It is loaded at
 * its first use.
 */
export class Schemas {
  readonly #clock: Clock
  readonly #ignoreRules: boolean
  readonly #registry: SchemaRegistryClient
  readonly #deserializer: SchemaDeserializer<unknown>
  readonly #encoders = new Map<string, { encoder: Promise<Encode | undefined>; untilMs: number }>()

  /** The registry gets the client's Authorization header, and applies its ACLs. */
  constructor(
    world: World,
    { url, web = world.web, ignoreRules = false }: NonNullable<GatewayOptions['registry']>,
    authorizationOf: () => string | undefined,
  ) {
    const own = present(web, 'the world has the Web port')
    const asClient: Web = {
      request(request) {
        const authorization = authorizationOf()
        const headers = { ...request.headers, ...(authorization && { authorization }) }
        return own.request({ ...request, headers })
      },
    }
    this.#clock = world.clock
    this.#ignoreRules = ignoreRules
    this.#registry = new SchemaRegistryClient({
      url,
      maxRetries: 1,
      world: { ...world, web: asClient },
    })
    this.#deserializer = schemaDeserializer(
      this.#registry,
      undefined,
      { validate: false, bigints: true, unknownFields: 'drop', ignoreRules, rules: WITHOUT_KEYS },
      compileDisplayDecoder,
    )
  }

  /** Returns a promise if the schema must be fetched. */
  prepare(topic: string, part: Part, record: BoundedRecord): Promise<void> | undefined {
    return this.#deserializer
      .prepare(record[part], { topic, isKey: part === 'key', headers: record.headers })
      ?.catch(passOn)
  }

  decode(topic: string, part: Part, record: BoundedRecord): unknown {
    return this.#deserializer(record[part], {
      topic,
      isKey: part === 'key',
      headers: record.headers,
    })
  }

  /**
   * For the latest version of a subject; undefined if there is none. While the registry is not
   * available, its last response counts.
   */
  encoder(subject: string): Promise<Encode | undefined> {
    const nowMs = this.#clock.monotonicMs()
    const known = this.#encoders.get(subject)
    if (known !== undefined && nowMs < known.untilMs) return known.encoder
    const encoder = this.#load(subject).catch((error: unknown) => {
      if (known !== undefined && error instanceof RegistryUnavailableError) return known.encoder
      this.forget(subject)
      return error instanceof InvalidSchemaError ? rejectWith(400, error.message) : passOn(error)
    })
    this.#encoders.set(subject, { encoder, untilMs: nowMs + LATEST_MS })
    return encoder
  }

  forget(subject: string): void {
    this.#encoders.delete(subject)
  }

  async #load(subject: string): Promise<Encode | undefined> {
    const stored = await unlessMissing(latestInSubject(this.#registry, subject))
    if (stored === undefined) return undefined
    const write = await jsonWriter(this.#registry, stored, {
      ignoreRules: this.#ignoreRules,
      rules: WITHOUT_KEYS,
    })
    return (json) => {
      try {
        return write(json)
      } catch (error) {
        return rejectWith(
          400,
          `The record does not match the schema of ${subject}: ${messageOf(error)}. The format text needs no schema`,
        )
      }
    }
  }
}

function passOn(error: unknown): never {
  if (error instanceof RegistryError && error.status < 500)
    rejectWith(error.status, `The schema registry reports: ${error.message}`)
  throw error
}
