// Maven Central has no converters for the registry's protocol, so Java tasks use Samsa's
// (java/samsa/HostConverter.java).
import { asBuffer, exponentialDelayMs, present } from '@samsa/stdx'
import type { Awaitable } from '../api/connector.ts'
import type { Converter } from '../api/converter.ts'
import { parseSettings } from '../api/settings.ts'
import type { Properties } from '../api/settings.ts'
import { OutageError } from '../data/errors.ts'
import { sleepUntilAbort } from '../task/waiting.ts'
import type { Services } from '../worker/services.ts'

interface Open {
  readonly converter: Converter
  /** Reads and writes the envelopes that Java gets. */
  readonly json: Converter
}

interface Use {
  readonly id: number
  readonly topic: string
}

const OUTAGE_BACKOFF = { firstMs: 500, largestMs: 10_000 }
const ENVELOPES = { 'converter.type': 'value', 'replace.null.with.default': 'false' }

/** The calls of one process, which has ended when `ended` aborts. Bytes are Base64. */
export function converterCalls(services: Services, ended: AbortSignal) {
  const { plugins, log, world } = services
  const open = new Map<number, Open>()
  let lastId = 0
  const create = async (className: string, properties: Properties): Promise<Converter> => {
    const { plugin } = present(plugins.find(['converter'], className), 'the converter is built in')
    const config = parseSettings(plugin.settings, properties)
    return await plugin.create(config, { properties, log, world })
  }
  const get = (id: number): Open => present(open.get(id), 'the converter is open')
  return {
    async openConverter({ className, properties }: { className: string; properties: Properties }) {
      const converter = await create(className, properties)
      const json = await create('org.apache.kafka.connect.json.JsonConverter', ENVELOPES)
      open.set(++lastId, { converter, json })
      return lastId
    },
    closeConverter: ({ id }: { id: number }) => open.delete(id),
    async write({ id, topic, envelope }: Use & { envelope: string }) {
      const { converter, json } = get(id)
      const { schema, value } = await json.read(Buffer.from(envelope), topic, { headers: [] })
      const written = await despiteOutage(services, ended, () =>
        converter.write(schema, value, topic),
      )
      return toBuffer(written)?.toString('base64')
    },
    async read(use: Use & { bytes: string; headers: [string, string | null][] }) {
      const { converter, json } = get(use.id)
      const headers = use.headers.map(([key, text]) => ({
        key,
        value: text === null ? null : Buffer.from(text, 'base64'),
      }))
      const bytes = Buffer.from(use.bytes, 'base64')
      const { schema, value } = await despiteOutage(services, ended, () =>
        converter.read(bytes, use.topic, { headers }),
      )
      return toBuffer(await json.write(schema, value, use.topic))?.toString()
    },
  }
}

function toBuffer(converted: string | Uint8Array | null | undefined): Buffer | undefined {
  if (typeof converted === 'string') return Buffer.from(converted)
  return converted ? asBuffer(converted) : undefined
}

/** Apache's worker would fail the task, or with `errors.tolerance=all` skip the record. */
async function despiteOutage<T>(
  { log, world }: Services,
  ended: AbortSignal,
  convert: () => Awaitable<T>,
): Promise<T> {
  for (let failures = 0; ; failures++)
    try {
      return await convert()
    } catch (error) {
      if (!(error instanceof OutageError) || ended.aborted) throw error
      log.warn('A Java task waits for the registry', { reason: error.message })
      await sleepUntilAbort(world.clock, exponentialDelayMs(failures, OUTAGE_BACKOFF), ended)
    }
}
