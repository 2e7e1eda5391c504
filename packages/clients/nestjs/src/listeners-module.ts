import { AsyncLocalStorage } from 'node:async_hooks'
import { Module } from '@nestjs/common'
import type { OnApplicationBootstrap, OnModuleDestroy } from '@nestjs/common'
import {
  DiscoveryModule,
  DiscoveryService,
  ExternalContextCreator,
  MetadataScanner,
  ModuleRef,
  ModulesContainer,
} from '@nestjs/core'
import type { KafkaApplication } from '@samsa/listeners'
import { listenersOf } from './kafka-listener.ts'
import { createHandler } from './method-handler.ts'
import type { NestServices, Wrapper } from './method-handler.ts'
import { Registration } from './registration.ts'

/** Finds the `@KafkaListener` methods of the application, and starts and stops their listeners. */
class ListenerRunner implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #discovery: DiscoveryService
  readonly #services: NestServices
  readonly #applications = new Map<string | undefined, KafkaApplication>()
  /** If a handler closes Nest's application, `stop` would otherwise not wait for it. */
  readonly #outsideHandlers = AsyncLocalStorage.snapshot()
  #started: Promise<void> | undefined

  constructor(
    discovery: DiscoveryService,
    modules: ModulesContainer,
    moduleRef: ModuleRef,
    contexts: ExternalContextCreator,
  ) {
    this.#discovery = discovery
    this.#services = { moduleRef, contexts }
    // Nest starts modules by falling distance from the root, and destroys them in reverse.
    // Listeners must start last and stop first: a handler whose database pool is not open would
    // turn good records into dead letters.
    for (const module of modules.values())
      if (module.metatype === KafkaListenersModule) module.distance = -1
  }

  async onApplicationBootstrap(): Promise<void> {
    await (this.#started ??= this.#start())
  }

  async onModuleDestroy(): Promise<void> {
    const applications = [...this.#applications.values()]
    await this.#outsideHandlers(() => Promise.all(applications.map((each) => each.stop())))
  }

  async #start(): Promise<void> {
    const wrappers = [
      ...this.#discovery.getProviders(),
      ...this.#discovery.getControllers(),
    ].filter(({ isAlias }) => !isAlias)
    for (const { instance } of wrappers) {
      if (!(instance instanceof Registration)) continue
      if (this.#applications.has(instance.name))
        throw new TypeError('KafkaModule is imported twice: import it once, or give each a name')
      this.#applications.set(instance.name, instance.application)
    }
    // An instance may be provided under several tokens.
    for (const wrapper of new Map(
      wrappers.map((provider) => [provider.instance ?? provider, provider]),
    ).values())
      this.#register(wrapper)
    await Promise.all(
      [...this.#applications.values()].map(async (application) => await application.start()),
    )
  }

  #register(wrapper: Wrapper): void {
    const instance: unknown = wrapper.instance
    const prototype: object | null =
      typeof instance === 'object' && instance !== null ? Object.getPrototypeOf(instance) : null
    if (prototype === null) return
    for (const method of new MetadataScanner().getAllMethodNames(prototype)) {
      for (const { application: name, enhancers, ...options } of listenersOf(prototype, method)) {
        const id = options.id ?? `${prototype.constructor.name}.${method}`
        const application = this.#applications.get(name)
        if (application === undefined)
          throw new TypeError(
            `Listener ${id} needs a KafkaModule ${name === undefined ? 'without a name' : `with the name ${name}`}`,
          )
        application.listen(
          { ...options, id },
          createHandler(this.#services, { id, wrapper, method, enhancers }),
        )
      }
    }
  }
}

/** All KafkaModules share it. */
// oxlint-disable-next-line typescript/no-extraneous-class -- Nest identifies a module by its class.
export class KafkaListenersModule {}
Module({
  imports: [DiscoveryModule],
  providers: [
    {
      provide: ListenerRunner,
      useFactory: (...parts: ConstructorParameters<typeof ListenerRunner>) =>
        new ListenerRunner(...parts),
      inject: [DiscoveryService, ModulesContainer, ModuleRef, ExternalContextCreator],
    },
  ],
})(KafkaListenersModule)
