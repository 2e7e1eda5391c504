import { rejectWith } from '@samsa/http'
import type { Clock, Web, World } from '@samsa/ports'
import { encodeSchemaId } from '@samsa/protocol'
import type { BoundedRecord } from '@samsa/protocol'
import { compileDisplayDecoder, compileEncoder, valueOfJson } from '@samsa/schema'
import { parseStored, RegistryError, schemaDeserializer, SchemaRegistryClient } from '@samsa/serde'
import type { SchemaDeserializer } from '@samsa/serde'
import { present } from '@samsa/stdx'
import { IGNORE_RULES_KEY } from '../options.ts'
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
  readonly #encoders = new Map<string, Promise<Encode>>()
  #forgetAtMs = 0

  /** The registry gets the client's `authorization`, and applies its ACLs. */
  constructor(
    world: World,
    { url, web = world.web, ignoreRules = false }: NonNullable<GatewayOptions['registry']>,
    authorization: string | undefined,
  ) {
    const own = present(web, 'the world has the Web port')
    const asClient: Web = {
      request: (request) =>
        own.request({
          ...request,
          headers: { ...request.headers, ...(authorization && { authorization }) },
        }),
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
      { validate: false, bigints: true, unknownFields: 'drop', ignoreRules },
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
    try {
      return this.#deserializer(record[part], {
        topic,
        isKey: part === 'key',
        headers: record.headers,
      })
    } catch (error) {
      if (error instanceof Error)
        error.message = error.message.replace('option ignoreRules', `setting ${IGNORE_RULES_KEY}`)
      throw error
    }
  }

  /** For the latest version of the topic's subject. */
  encoder(topic: string, part: Part): Promise<Encode> {
    if (this.#clock.monotonicMs() >= this.#forgetAtMs) {
      this.#encoders.clear()
      this.#forgetAtMs = this.#clock.monotonicMs() + LATEST_MS
    }
    const subject = `${topic}-${part}`
    const encoder = this.#encoders.get(subject) ?? this.#load(subject)
    this.#encoders.set(subject, encoder)
    encoder.catch(() => this.#encoders.delete(subject))
    return encoder
  }

  async #load(subject: string): Promise<Encode> {
    const stored = await this.#registry.version(subject).catch(passOn)
    const hasRules = Object.values(stored.ruleSet ?? {}).flat().length > 0
    if (hasRules && !this.#ignoreRules)
      rejectWith(
        400,
        `The schema of ${subject} has rules, which the gateway does not execute. ` +
          `Its setting ${IGNORE_RULES_KEY} continues without them`,
      )
    const schema = await parseStored(this.#registry, stored)
    const { encode, indexes } = compileEncoder(schema, { bigints: true })
    const prefix = Buffer.concat([encodeSchemaId(stored.id), indexes])
    return (json) => {
      try {
        return encode(valueOfJson(schema, json), prefix)
      } catch (error) {
        return rejectWith(
          400,
          `The record does not match the schema of ${subject}: ${(error as Error).message}`,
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
