// Maven Central has no converters for the registry's protocol, so Java tasks use Samsa's
// (java/samsa/HostConverter.java). Values travel as the payloads of JsonConverter.
import { retry } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import { asBuffer, messageOf, present } from '@samsa/stdx'
import type { Awaitable } from '../api/connector.ts'
import type { Converted, Converter } from '../api/converter.ts'
import { parseSettings } from '../api/settings.ts'
import type { Properties } from '../api/settings.ts'
import { schemaFromJson, schemaToJson } from '../converters/json/schema-text.ts'
import { registrySettings } from '../converters/registry/settings.ts'
import { OutageError } from '../data/errors.ts'
import { perSchema } from '../data/schema.ts'
import type { Schema } from '../data/schema.ts'
import { sleepUntilAbort } from '../task/waiting.ts'
import type { Services } from '../worker/services.ts'
import { incomingLayout, outgoingLayout } from './avro-layout.ts'

type Dependencies = Pick<Services, 'plugins' | 'log' | 'world'>

interface Open {
  readonly converter: Converter
  /** Whether it writes each value as Avro, with its own schema and as it is. */
  readonly writesPlainAvro: boolean
  /** Writes payloads. */
  readonly json: Converter
  /** The reader of payloads for each schema that Java has defined. */
  readonly slots: Converter[]
  readonly closed: AbortController
  lastSchema: Schema | null
}

interface Use {
  readonly id: number
  readonly topic: string
}

const AVRO = 'io.confluent.connect.avro.AvroConverter'
const OUTAGE_BACKOFF = { firstMs: 500, largestMs: 10_000 }
/** Java 17 prints some numbers with more digits than they have. */
const PAYLOADS = {
  'converter.type': 'value',
  'schemas.enable': 'false',
  'rounding.enabled': 'true',
}

/** The calls of one process, which has ended when `ended` aborts. Bytes are Base64. */
export function converterCalls(services: Dependencies, ended: AbortSignal) {
  const { plugins, log, world } = services
  const open = new Map<number, Open>()
  let [lastId, schemaCount] = [0, 0]
  const numberOf = perSchema(() => ++schemaCount)
  const create = async (className: string, properties: Properties): Promise<Converter> => {
    const { plugin } = present(plugins.find(['converter'], className), 'the converter is built in')
    const config = parseSettings(plugin.settings, properties)
    return await plugin.create(config, { properties, log, world })
  }
  const createJson = (properties: Properties = {}): Promise<Converter> =>
    create('org.apache.kafka.connect.json.JsonConverter', { ...PAYLOADS, ...properties })
  const get = (id: number): Open => present(open.get(id), 'the converter is open')
  ended.addEventListener('abort', () => open.forEach(({ closed }) => closed.abort()))
  return {
    async openConverter({ className, properties }: { className: string; properties: Properties }) {
      const [converter, json] = [await create(className, properties), await createJson()]
      const writesPlainAvro = className === AVRO && writesAsGiven(properties)
      const closed = new AbortController()
      open.set(++lastId, { converter, writesPlainAvro, json, slots: [], closed, lastSchema: null })
      return lastId
    },
    closeConverter({ id }: { id: number }) {
      open.get(id)?.closed.abort()
      open.delete(id)
    },
    async defineSchema({ id, slot, text }: { id: number; slot: number; text: string }) {
      const { slots, writesPlainAvro } = get(id)
      const schema = schemaFromJson(text, { rounds: true })
      slots[slot] = await createJson(
        schema === null ? {} : { 'schemas.enable': 'true', 'schema.content': text },
      )
      return schema !== null && writesPlainAvro ? outgoingLayout(schema) : undefined
    },
    async write({ id, topic, slot, payload }: Use & { slot: number; payload: string }) {
      const { converter, slots, closed } = get(id)
      const json = present(slots[slot], 'the schema is defined')
      const { schema, value } = await json.read(Buffer.from(payload), topic, { headers: [] })
      const written = await despiteOutage(services, closed.signal, () =>
        converter.write(schema, value, topic),
      )
      return toBuffer(written)?.toString('base64')
    },
    async read(use: Use & { bytes: string; headers: [string, string | null][] }) {
      const reader = get(use.id)
      const headers = use.headers.map(([key, text]) => ({
        key,
        value: text === null ? null : Buffer.from(text, 'base64'),
      }))
      const bytes = Buffer.from(use.bytes, 'base64')
      const { schema, value } = await despiteOutage(services, reader.closed.signal, () =>
        reader.converter.read(bytes, use.topic, { headers }),
      )
      reader.lastSchema = schema
      const payload = toBuffer(await reader.json.write(schema, value, use.topic))?.toString()
      return { schema: schema === null ? 0 : numberOf(schema), payload: payload ?? 'null' }
    },
    /** That of the last `read`. */
    lastSchema({ id }: { id: number }) {
      const schema = get(id).lastSchema
      return { text: schemaToJson(schema), layout: schema && incomingLayout(schema) }
    },
  }
}

/** False if a schema from the registry or a default can change the bytes of a value. */
function writesAsGiven(properties: Properties): boolean {
  const config = parseSettings(registrySettings, properties)
  const selectsSchema = config['use.latest.version'] || config['use.schema.id'] >= 0
  const hasOwnSchema = config['auto.register.schemas'] || !selectsSchema
  return hasOwnSchema && config['ignore.default.for.nullables']
}

function toBuffer(converted: Converted): Buffer | undefined {
  if (typeof converted === 'string') return Buffer.from(converted)
  return converted ? asBuffer(converted) : undefined
}

/** Apache's worker would fail the task, or with `errors.tolerance=all` skip the record. */
async function despiteOutage<T>(
  { log, world }: Dependencies,
  closed: AbortSignal,
  convert: () => Awaitable<T>,
): Promise<T> {
  const policy: RetryPolicy = {
    isRetriable: (error) => error instanceof OutageError && !closed.aborted,
    backoff: OUTAGE_BACKOFF,
    sleep: (delayMs) => sleepUntilAbort(world.clock, delayMs, closed),
    onRetry: (error) =>
      log.warn('A Java task waits for the registry', { reason: messageOf(error) }),
  }
  return await retry(world, policy, convert)
}
