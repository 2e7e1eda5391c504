import { networkWeb } from '@samsa/http'
import type { Web } from '@samsa/ports'
import { startRegistry } from '@samsa/registry'
import { avro, SchemaRegistryClient, schemaSerde, schemaSerializer } from '@samsa/serde'
import type { SchemaSerde, SerializerOptions } from '@samsa/serde'
import { simLogging } from '@samsa/sim'

import type { SimulatedStreams } from '../scenarios/simulated-streams.ts'

export interface Item {
  readonly id: string
  readonly region?: string
}

/** An Avro record with the field `id`, and further fields. */
export function itemSchema(doc: string, ...fields: object[]) {
  const all = [{ name: 'id', type: 'string' }, ...fields]
  return avro<Item>({ type: 'record', name: 'Item', doc, fields: all })
}

type ItemSchema = ReturnType<typeof itemSchema>

/** A registry beside the simulated broker. */
export class SimulatedRegistry {
  /** Whether it is out of the applications' reach. The test's own `client` still reaches it. */
  isDown = false
  readonly client: SchemaRegistryClient
  readonly #cluster: SimulatedStreams

  constructor(cluster: SimulatedStreams) {
    const node = cluster.simulation.node('registry', async (world) => {
      const { failed } = await startRegistry({
        cluster: { world, bootstrapServers: 'broker:9092' },
        network: world.network,
        address: { scheme: 'http', host: 'registry', port: 8081 },
        logger: simLogging(undefined).logger('registry'),
      })
      throw await failed
    })
    node.start()
    this.#cluster = cluster
    this.client = this.#connect(() => false, 10)
  }

  /** A serde that has nothing cached. */
  serde(schema: ItemSchema, options?: SerializerOptions): SchemaSerde<Item, Item> {
    return schemaSerde(
      this.#connect(() => this.isDown, 3),
      schema,
      options,
    )
  }

  async bytes(
    schema: ItemSchema,
    topic: string,
    isKey: boolean,
    item: Item,
  ): Promise<Buffer | null> {
    return await schemaSerializer(this.client, schema)(item, { topic, isKey, headers: [] })
  }

  #connect(isDown: () => boolean, maxRetries: number): SchemaRegistryClient {
    const { clock, random, network } = this.#cluster.world
    const web: Web = {
      request: async (request) =>
        isDown()
          ? { status: 503, body: '{}' }
          : await networkWeb({ network, clock }).request(request),
    }
    const world = { clock, random, web }
    return new SchemaRegistryClient({ url: 'http://registry:8081', maxRetries, world })
  }
}
