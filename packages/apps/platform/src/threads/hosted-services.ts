import { flushCompileCache } from 'node:module'
import { errorReply, HttpError, HttpServer } from '@samsa/http'
import type { Connection, ConnectionHandler } from '@samsa/ports'
import { exponentialDelayMs, messageOf, present } from '@samsa/stdx'
import { SERVICES } from '../setup/catalog.ts'
import type { HostedName, WorkerMethods } from './service-thread.ts'
import { BrokerLink } from './broker-link.ts'
import { serviceProperties } from '../hosted/service-properties.ts'
import type { HostedService, ServiceContext } from '../hosted/service.ts'

const MODULES: Record<
  HostedName,
  () => Promise<{ start(context: ServiceContext): HostedService | Promise<HostedService> }>
> = {
  console: () => import('../hosted/console.ts'),
  registry: () => import('../hosted/registry.ts'),
  connect: () => import('../hosted/connect.ts'),
  monitor: () => import('../hosted/monitor.ts'),
  balance: () => import('../hosted/balance.ts'),
  gateway: () => import('../hosted/gateway.ts'),
  sql: () => import('../hosted/sql.ts'),
  delays: () => import('../hosted/delays.ts'),
  link: () => import('../hosted/link.ts'),
  demo: () => import('../hosted/demo.ts'),
}

const TITLES = {
  ...SERVICES,
  demo: { title: 'The demo' },
  balance: { title: 'The balancer' },
  link: { title: 'Cluster linking' },
  delays: { title: 'Delayed delivery' },
}

/**
 * For this time a failed service reports its error to clients. Then it is started again. The time
 * doubles with each failure.
 */
const RESTART_BACKOFF = { firstMs: 5000, largestMs: 300_000 }
/** After the first responses, also of other services. */
const COLLECT_AFTER_MS = 1000
/**
 * These load the most code, and also collect at once, which lowers the peak of a start. In the
 * console that would delay the first view.
 */
const COLLECTS_EARLY: readonly HostedName[] = ['registry', 'connect']

/** Runs the services that the thread of the broker asks for. */
export function serveBroker(): void {
  const broker = new BrokerLink()
  const services = new HostedServices(broker)
  broker.link.serve({
    ...broker.sockets.events((name, connection) => acceptLater(services.named(name), connection)),
    sendSasl: (id, message) => broker.sendSasl(id, message),
    configure: (settings) => void (broker.settings = settings),
    start: (name) => void services.named(name),
    stop: () => services.close(),
  } satisfies WorkerMethods)
}

class HostedServices {
  readonly #broker: BrokerLink
  readonly #services = new Map<HostedName, Promise<HostedService>>()
  #isClosed = false

  constructor(broker: BrokerLink) {
    this.#broker = broker
  }

  /** Does not reject: a service that cannot start responds with the reason. */
  named(name: HostedName): Promise<HostedService> {
    return this.#services.get(name) ?? this.#run(name, 0)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const service of this.#services.values()) await (await service).close()
  }

  #run(name: HostedName, failures: number): Promise<HostedService> {
    const { title } = TITLES[name]
    const started = this.#start(name).catch((error: unknown) => this.#unavailable(title, error))
    this.#services.set(name, started)
    void started.then(async (service) => {
      if (service.failed === undefined) return
      const reason = messageOf(await service.failed)
      if (this.#isClosed) return
      this.#broker.logging.logger(`samsa.${name}`).error(`${title} has stopped`, { reason })
      await new Promise((resolve) =>
        setTimeout(resolve, exponentialDelayMs(failures, RESTART_BACKOFF)),
      )
      await service.close()
      if (!this.#isClosed) void this.#run(name, failures + 1)
    })
    return started
  }

  async #start(name: HostedName): Promise<HostedService> {
    const broker = this.#broker
    const [info, module] = await Promise.all([broker.link.call('info'), MODULES[name]()])
    const properties = serviceProperties(info, name)
    const logger = broker.logging.logger(`samsa.${name}`)
    const service = await module.start({
      broker,
      info,
      logger,
      properties,
      serviceNamed: (other) => this.named(other),
    })
    if (COLLECTS_EARLY.includes(name)) setTimeout(tidyAfterStart, 0)
    setTimeout(tidyAfterStart, COLLECT_AFTER_MS)
    return service
  }

  #unavailable(title: string, error: unknown): HostedService {
    const reply = errorReply(
      new HttpError(503, `${title} cannot start. The log of the node has the reason`),
    )
    const server = new HttpServer(this.#broker.world.clock, async () => reply)
    return {
      accept: (connection) => server.accept(connection),
      failed: Promise.resolve(error),
      close: async () => server.close(),
    }
  }
}

/**
 * A thread that is terminated does not write its compile cache, and an idle one keeps the garbage
 * of its start.
 */
function tidyAfterStart(): void {
  flushCompileCache()
  void globalThis.gc?.({ type: 'major', flavor: 'last-resort', execution: 'sync' })
}

/**
 * Holds back the events of a connection until its service has started. Its chunks are copies, so
 * they can be kept.
 */
function acceptLater(starting: Promise<HostedService>, connection: Connection): ConnectionHandler {
  connection.pause()
  const handler = starting.then((service) => {
    connection.resume()
    return present(service.accept?.(connection), 'a service with a port accepts connections')
  })
  return {
    opened: () => void handler.then((ready) => ready.opened?.()),
    data: (chunk) =>
      void handler.then((ready) => ready.data(chunk)).catch(() => connection.destroy()),
    drained: () => void handler.then((ready) => ready.drained?.()),
    closed: (error) => void handler.then((ready) => ready.closed(error)),
  }
}
