import assert from 'node:assert/strict'
import { startNode } from '@samsa/broker'
import { Kafka } from '@samsa/client'
import type { KafkaConfig } from '@samsa/client'
import { BrokerConfig } from '@samsa/config'
import { networkWeb } from '@samsa/http'
import { sleep } from '@samsa/ports'
import type { Clock, Logger, Timer, WebRequest, WebResponse, World } from '@samsa/ports'
import { startRegistry } from '@samsa/registry'
import { SchemaRegistryClient } from '@samsa/serde'
import { simLogging, Simulation, SINGLE_NODE } from '@samsa/sim'
import type { SimNode } from '@samsa/sim'

export type Service = 'broker' | 'token callback' | 'token endpoint' | 'registry' | 'registry token'
/** A number is an HTTP status. */
export type Fault = 'refuses' | 'hangs' | number

const BROKER = {
  ...SINGLE_NODE,
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  listeners: `${SINGLE_NODE['listeners']},SASL_PLAINTEXT://broker:9094`,
  'listener.security.protocol.map':
    'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config':
    'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
  'connections.max.reauth.ms': '4000',
  'log.segment.bytes': '1048576',
  'log.index.size.max.bytes': '4096',
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
}
const TOKEN_SECONDS = 6

/** A simulated broker and registry, a token provider, and the machine of a program. */
export class Site {
  /** The program's warnings and errors. */
  readonly log: string[] = []
  readonly logger: Logger = simLogging((line) => {
    if (/^(WARN|ERROR)/.test(line)) this.log.push(line)
  }).logger('program')
  /** The program's pending timers. */
  readonly timers = new Set<Timer>()
  /** The program's calls of a service that was down, except the broker. */
  failedCalls = 0
  /** The test's own clients, which need no token. */
  readonly kafka: Kafka
  readonly clock: Clock
  readonly #world: World
  readonly #programWorld: World
  readonly #simulation: Simulation
  readonly #broker: SimNode
  #outage: { readonly service: Service; readonly fault: Fault } | undefined

  /** Runs `workload` in simulated time. The topics `in` and `out` exist. */
  static async run(workload: (site: Site) => Promise<void>): Promise<void> {
    const simulation = new Simulation({ seed: 1 })
    const config = new BrokerConfig(new Map(Object.entries(BROKER)))
    const broker = simulation.node('broker', async (world) => {
      await startNode({ world, config, logging: simLogging() }).ready
    })
    broker.start()
    let outcome: PromiseSettledResult<void> | undefined
    const program = simulation.node('program', async (world) => {
      const site = new Site(simulation, broker, world)
      await site.kafka.admin().createTopics([{ name: 'in' }, { name: 'out' }])
      ;[outcome] = await Promise.allSettled([workload(site)])
    })
    program.start()
    assert.ok(await simulation.until(() => outcome !== undefined, 900_000), 'it has not ended')
    if (outcome?.status === 'rejected') throw outcome.reason
  }

  private constructor(simulation: Simulation, broker: SimNode, world: World) {
    this.#simulation = simulation
    this.#broker = broker
    this.#world = world
    this.clock = world.clock
    this.kafka = new Kafka({ bootstrapServers: 'broker:9092', world })
    const web = { request: (request: WebRequest) => this.#request(request) }
    this.#programWorld = { ...world, web, clock: countingClock(world.clock, this.timers) }
  }

  /** The settings of a program that depends on this service. All others are the defaults. */
  config(service: Service = 'broker'): KafkaConfig {
    const common = { world: this.#programWorld, logger: this.logger }
    if (!service.startsWith('token')) return { ...common, bootstrapServers: 'broker:9092' }
    const source =
      service === 'token callback'
        ? { token: () => this.#callback(service) }
        : { tokenEndpointUrl: 'http://provider/token', clientId: 'shop', clientSecret: 'secret' }
    return {
      ...common,
      bootstrapServers: 'broker:9094',
      sasl: { mechanism: 'OAUTHBEARER', ...source },
    }
  }

  /** A client of the program. */
  registry(): SchemaRegistryClient {
    const bearerToken = (): Promise<string> => this.#callback('registry token')
    return new SchemaRegistryClient({
      url: 'http://registry',
      bearerToken,
      world: this.#programWorld,
    })
  }

  /** Returns the test's own client, which no outage affects. */
  startRegistry(): SchemaRegistryClient {
    const node = this.#simulation.node('registry', async (world) => {
      await startRegistry({
        cluster: { world, bootstrapServers: 'broker:9092' },
        network: world.network,
        address: { scheme: 'http', host: 'registry', port: 80 },
        logger: simLogging().logger('registry'),
      })
    })
    node.start()
    const web = networkWeb(this.#world)
    return new SchemaRegistryClient({
      url: 'http://registry',
      maxRetries: 10,
      world: { ...this.#world, web },
    })
  }

  fail(service: Service, fault: Fault): void {
    this.#outage = { service, fault }
    if (service !== 'broker') return
    if (fault === 'hangs') this.#broker.pause()
    else this.#broker.kill()
  }

  /** Calls that hang still never return. */
  repair(): void {
    const outage = this.#outage
    this.#outage = undefined
    if (outage?.service !== 'broker') return
    if (outage.fault === 'hangs') this.#broker.resume()
    else this.#broker.start()
  }

  async sleep(delayMs: number): Promise<void> {
    await sleep(this.clock, delayMs)
  }

  /** The committed values of a topic. */
  async read(topic: string): Promise<Buffer[]> {
    await using consumer = this.kafka.consumer({ isolationLevel: 'read_committed' })
    consumer.assign([{ topic, partition: 0, offset: 0 }])
    const records = consumer.records({ untilEnd: true })
    return await Array.fromAsync(records, ({ value }) => Buffer.from(value ?? []))
  }

  #faultOf(service: Service): Fault | undefined {
    if (this.#outage?.service !== service) return undefined
    this.failedCalls++
    return this.#outage.fault
  }

  async #callback(service: Service): Promise<string> {
    const fault = this.#faultOf(service)
    if (fault === 'hangs') await new Promise(() => {})
    if (fault !== undefined) throw new Error('the provider is down')
    const iat = Math.floor(this.clock.nowMs() / 1000) - 1
    const parts = [{ alg: 'none' }, { sub: 'shop', iat, exp: iat + TOKEN_SECONDS }]
    return parts
      .map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`)
      .join('')
  }

  async #request(request: WebRequest): Promise<WebResponse> {
    const service = request.url.includes('//registry') ? 'registry' : 'token endpoint'
    const fault = this.#faultOf(service)
    if (typeof fault === 'number') return { status: fault, body: '<html>' }
    if (fault === 'hangs') await sleep(this.clock, request.timeoutMs, request.signal)
    if (fault !== undefined) throw new Error(`it ${fault}`)
    if (service === 'registry') return await networkWeb(this.#world).request(request)
    return { status: 200, body: JSON.stringify({ access_token: await this.#callback(service) }) }
  }
}

function countingClock(clock: Clock, timers: Set<Timer>): Clock {
  return {
    nowMs: () => clock.nowMs(),
    monotonicMs: () => clock.monotonicMs(),
    after(delayMs, fire) {
      const timer = clock.after(delayMs, () => {
        timers.delete(timer)
        fire()
      })
      timers.add(timer)
      return {
        cancel() {
          timers.delete(timer)
          timer.cancel()
        },
      }
    },
  }
}
