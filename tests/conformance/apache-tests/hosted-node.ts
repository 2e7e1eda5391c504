import { readFileSync, realpathSync } from 'node:fs'
import { startNode } from '@samsa/broker'
import type { BrokerContext, Node } from '@samsa/broker'
import { loadBrokerConfig } from '@samsa/config'
import { MetricRegistry } from '@samsa/metrics'
import type { Histogram, Labels } from '@samsa/metrics'
import { createLogging } from '@samsa/node-runtime'
import type { World } from '@samsa/ports'
import { RunWorld } from '../../../packages/testing/testing/src/world/run-world.ts'
import { builtPrincipals } from './built-principals.ts'

export interface Launch {
  readonly propertiesText: string
  /** The system properties of the test, as in `KAFKA_OPTS`. */
  readonly javaOptions: string
  /** The port of the test's principal builder; 0 if it has none. */
  readonly principalPort: number
}

const KEPT_LINES = 100
const providers = {
  environment: process.env,
  readFile: (path: string) => readFileSync(path, 'utf8'),
  realPath: realpathSync,
}

/**
 * Tests poll the text of the metrics. Quantiles would take most of that time, so histograms are
 * left out of it.
 */
class PolledRegistry extends MetricRegistry {
  readonly #histograms = new MetricRegistry()

  override histogram(objectName: string, labels?: Labels): Histogram {
    return this.#histograms.histogram(objectName, labels)
  }
}

/** One run of a node, with real sockets and files. */
export class HostedNode {
  state: 'starting' | 'ready' | 'stopped' | 'failed' = 'starting'
  appliedOffset = -1
  /** Undefined for a controller, and until a broker serves. */
  context: BrokerContext | undefined
  readonly registry: MetricRegistry
  /** The end of the node's log. */
  readonly lines: string[] = []
  readonly #run: RunWorld
  readonly #node: Node

  /** Throws if the configuration is invalid. */
  constructor(world: World, { propertiesText, javaOptions, principalPort }: Launch) {
    process.env['KAFKA_OPTS'] = javaOptions
    // Each test has its own KDC.
    delete process.env['KRB5_CONFIG']
    const { config, problems } = loadBrokerConfig({
      propertiesText,
      workingDirectory: process.cwd(),
      ...providers,
    })
    if (config === undefined) throw new Error(problems.join('\n'))
    this.registry = new PolledRegistry(world.clock.monotonicMs())
    this.#run = new RunWorld({ ...world, fault: () => undefined, isCutOff: () => false })
    const logging = createLogging({
      sink: ({ level, message, fields }) =>
        this.#note(`${level} ${message} ${JSON.stringify(fields)}`),
    })
    // ConfigCommandIntegrationTest expects a logger in this package to inherit the level that the
    // log4j2.yaml of its JVM sets.
    logging.setLevel('org.apache.kafka.server.quota', 'ERROR')
    this.#node = startNode({
      world: this.#run.world,
      config,
      providers,
      registry: this.registry,
      logging,
      onFatal: (error) => this.#fail(error),
      hooks: {
        ...(principalPort === 0 ? {} : builtPrincipals(principalPort, () => this.isRunning)),
        serving: (context) => void (this.context = context),
        quorumOpened: (quorum) =>
          quorum.publishTo({
            name: 'tests',
            onMetadataUpdate: (_delta, image) =>
              void (this.appliedOffset = image.provenance.lastContainedOffset),
          }),
      },
    })
    this.#node.ready.then(
      () => {
        if (this.isRunning) this.state = 'ready'
      },
      (error: unknown) => this.#fail(error),
    )
  }

  get isRunning(): boolean {
    return this.state === 'starting' || this.state === 'ready'
  }

  port(listener: string): number | undefined {
    return this.#node.port(listener)
  }

  /** Begins a clean stop. `state` shows its end. */
  stop(): void {
    void this.#node.stop().then(() => this.kill())
  }

  async kill(): Promise<void> {
    if (this.isRunning) this.state = 'stopped'
    await this.#run.end()
  }

  #fail(error: unknown): void {
    this.#note(String(error))
    this.state = 'failed'
    this.stop()
  }

  #note(line: string): void {
    if (this.lines.push(`${new Date().toISOString()} ${line}`) > KEPT_LINES) this.lines.shift()
  }
}
