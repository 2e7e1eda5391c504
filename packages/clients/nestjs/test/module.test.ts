import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  Catch,
  Controller,
  Injectable,
  Scope,
  UseFilters,
  UseGuards,
  UseInterceptors,
  UsePipes,
} from '@nestjs/common'
import type {
  CallHandler,
  ExecutionContext,
  INestApplicationContext,
  ModuleMetadata,
} from '@nestjs/common'
import { APP_FILTER, NestFactory } from '@nestjs/core'
import { defer, map, of, throwError } from 'rxjs'
import { z } from 'zod'
import {
  BatchFailedError,
  KafkaApplication,
  KafkaHealthIndicator,
  KafkaListener,
  kafkaListenerFor,
  KafkaModule,
  KafkaTemplate,
  KafkaTester,
  KafkaTestingModule,
  kafkaTokens,
  readDeadLetter,
} from '../src/index.ts'
import type { ConsumerRecord, KafkaModuleOptions } from '../src/index.ts'
import { decorate, buildModule } from './decorate.ts'

type Received = ConsumerRecord<string, number>

const ignore = (): void => undefined
const options: KafkaModuleOptions = {
  client: { bootstrapServers: 'production.invalid:9092' },
  groupId: 'shop',
  listeners: { retries: 0 },
  logger: { warn: ignore, error: ignore },
}

async function start(
  t: TestContext,
  topics: string[],
  metadata: ModuleMetadata,
): Promise<INestApplicationContext> {
  const imports = [
    KafkaTestingModule.register({ topics }),
    ...(metadata.imports ?? [KafkaModule.forRoot(options)]),
  ]
  const app = await NestFactory.createApplicationContext(buildModule({ ...metadata, imports }), {
    logger: false,
    abortOnError: false,
  })
  t.after(() => app.close())
  return app
}

test('listeners of providers and controllers form a chain through the injected template, and the tester waits for its end', async (t) => {
  const batches: number[][] = []
  class Orders {
    template: KafkaTemplate | undefined
    placed({ value }: Received): unknown {
      return defer(async () => await this.template?.send({ topic: 'invoices', value: value * 2 }))
    }
  }
  class Invoices {
    all(records: Received[]): void {
      batches.push(records.map(({ value }) => value))
    }
  }
  decorate(Orders, 'placed', KafkaListener({ topics: 'orders', transactional: true }))
  decorate(Invoices, 'all', KafkaListener({ topics: 'invoices', groupId: 'invoices', batch: true }))
  Controller()(Invoices)
  const settings = buildModule({
    providers: [{ provide: 'PREFIX', useValue: 'shop-' }],
    exports: ['PREFIX'],
  })
  const useFactory = async (transactionalIdPrefix: string): Promise<KafkaModuleOptions> => ({
    ...options,
    transactionalIdPrefix,
    topics: [{ name: 'invoices', replicationFactor: 3 }],
  })
  const app = await start(t, ['orders'], {
    imports: [KafkaModule.forRootAsync({ imports: [settings], inject: ['PREFIX'], useFactory })],
    providers: [
      {
        provide: Orders,
        inject: [KafkaTemplate],
        useFactory: (template: KafkaTemplate) => Object.assign(new Orders(), { template }),
      },
      { provide: 'alias', useExisting: Orders },
    ],
    controllers: [Invoices],
  })
  await app.get(KafkaTemplate).sendAll([1, 2].map((value) => ({ topic: 'orders', value })))
  await app.get(KafkaTester).settled()
  assert.deepEqual(batches.flat(), [2, 4])
  assert.partialDeepStrictEqual(await app.get(KafkaHealthIndicator).check('kafka'), {
    kafka: { status: 'up', listeners: { 'Orders.placed': 'running', 'Invoices.all': 'running' } },
  })
})

test('listeners start after all other modules and stop before them, and the template outlasts them', async (t) => {
  const steps: string[] = []
  const [entered, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  class Orders {
    async placed(): Promise<void> {
      entered.resolve()
      await released.promise
      steps.push('handled')
    }
  }
  decorate(Orders, 'placed', KafkaListener('orders'))
  const database = (kafka: KafkaApplication): object => ({
    onApplicationBootstrap: () => steps.push(`opened while ${kafka.listeners.length} listen`),
    onModuleDestroy: () => steps.push('closed'),
    beforeApplicationShutdown: async () =>
      steps.push(`sent ${(await kafka.template.send({ topic: 'orders', value: 2 })).offset}`),
  })
  const app = await start(t, ['orders'], {
    providers: [Orders, { provide: 'database', inject: [KafkaApplication], useFactory: database }],
  })
  const { broker } = app.get(KafkaTester)
  await broker.produce('orders', '1')
  await entered.promise
  const closed = app.close()
  await broker.groups.describe('shop')
  released.resolve()
  await closed
  assert.deepEqual(steps, ['opened while 0 listen', 'handled', 'closed', 'sent 1'])
})

test('guards, interceptors and own filters apply, a global filter swallows nothing, and request scope has an instance per record', async (t) => {
  const seen: string[] = []
  const instances = new Set<object>()
  class Swallow {
    catch(error: Error): number {
      return seen.push(`caught ${error.message}`)
    }
  }
  Catch()(Swallow)
  class Orders {
    guarded({ value }: Received): number {
      if (value === 2) throw new Error('two')
      return value
    }
    filtered({ value }: Received): void {
      if (value === 2) throw new Error('filtered')
    }
  }
  class Scoped {
    each(): void {
      instances.add(this)
    }
  }
  const guard = {
    canActivate: (context: ExecutionContext) =>
      context.getType<string>() === 'kafka' && context.getArgByIndex(0).value !== 3,
  }
  const interceptor = {
    intercept: (_: unknown, next: CallHandler) =>
      next.handle().pipe(map((result) => seen.push(`returned ${result}`))),
  }
  decorate(
    Orders,
    'guarded',
    KafkaListener('orders'),
    UseGuards(guard),
    UseInterceptors(interceptor),
  )
  decorate(
    Orders,
    'filtered',
    KafkaListener({ topics: 'orders', groupId: 'filtered' }),
    UseFilters(new Swallow()),
  )
  decorate(Scoped, 'each', KafkaListener({ topics: 'orders', groupId: 'scoped' }))
  Injectable({ scope: Scope.REQUEST })(Scoped)
  const app = await start(t, ['orders'], {
    providers: [Orders, Scoped, { provide: APP_FILTER, useClass: Swallow }],
  })
  const tester = app.get(KafkaTester)
  await tester.broker.produce('orders', ['1', '2', '3'])
  await tester.settled()
  assert.deepEqual(seen.sort(), ['caught filtered', 'returned 1'])
  assert.equal(instances.size, 3)
  const letters = await tester.broker.records('orders-dlt')
  assert.deepEqual(
    letters.map((letter) => readDeadLetter(letter)?.errorMessage),
    ['two', 'Forbidden resource'],
  )
})

test('a failure counts as handled only if a filter of the listener returns a value for it', async (t) => {
  const outcomes: Record<string, () => unknown> = {
    value: () => true,
    stream: () => of(true),
    'logs only': async () => undefined,
    'failing stream': () => throwError(() => new Error('from the filter')),
  }
  class Own {
    catch({ message }: RangeError): unknown {
      return outcomes[message]?.()
    }
  }
  class ForHttp {
    async catch(): Promise<boolean> {
      return true
    }
  }
  Catch(RangeError)(Own)
  Catch()(ForHttp)
  class Orders {
    placed({ value }: ConsumerRecord<string, string>): never {
      throw value === 'other' ? new Error(value) : new RangeError(value)
    }
  }
  decorate(
    Orders,
    'placed',
    KafkaListener({ topics: 'orders', consumer: { valueDeserializer: 'string' } }),
    UseFilters(Own),
  )
  const app = await start(t, ['orders'], {
    providers: [Orders, { provide: APP_FILTER, useClass: ForHttp }],
  })
  const tester = app.get(KafkaTester)
  await tester.broker.produce('orders', [...Object.keys(outcomes), 'other'])
  await tester.settled()
  assert.deepEqual(
    (await tester.broker.records('orders-dlt')).map(
      (letter) => readDeadLetter(letter)?.errorMessage,
    ),
    ['logs only', 'from the filter', 'other'],
  )
})

test('an observable that an asynchronous listener returns is subscribed to', async (t) => {
  class Orders {
    async placed(): Promise<unknown> {
      return throwError(() => new Error('in the stream'))
    }
  }
  decorate(Orders, 'placed', KafkaListener('orders'))
  const tester = (await start(t, ['orders', 'orders-dlt'], { providers: [Orders] })).get(
    KafkaTester,
  )
  await tester.broker.produce('orders', '1')
  await tester.settled()
  assert.equal((await tester.broker.records('orders-dlt')).length, 1)
})

test('a named module has its own tokens and listeners; a failed listener is reported', async (t) => {
  class Orders {
    placed(): void {
      throw new Error('broken')
    }
  }
  class Settings {
    createKafkaOptions(): KafkaModuleOptions {
      return options
    }
  }
  decorate(
    Orders,
    'placed',
    KafkaListener({ topics: 'orders', application: 'archive', deadLetterTopic: false }),
  )
  const app = await start(t, ['orders'], {
    imports: [
      KafkaModule.forRoot(options),
      KafkaModule.forRootAsync({ name: 'archive', useClass: Settings }),
    ],
    providers: [Orders],
  })
  const tokens = kafkaTokens('archive')
  await app.get<KafkaTemplate>(tokens.template).send({ topic: 'orders', value: 1 })
  await assert.rejects(
    app.get(KafkaTester).settled(),
    /Listener Orders.placed has failed. Stopped at offset 0 of orders-0: broken/,
  )
  assert.equal(
    (await app.get<KafkaHealthIndicator>(tokens.health).check('kafka')).kafka.status,
    'down',
  )
  assert.equal((await app.get(KafkaHealthIndicator).check('kafka')).kafka.status, 'up')
})

test('a listener that would silently not work fails the start', async () => {
  const rejected = async (decorators: unknown[], message: RegExp): Promise<void> => {
    class Orders {
      placed(): void {}
    }
    decorate(Orders, 'placed', ...decorators)
    const root = buildModule({ imports: [KafkaModule.forRoot(options)], providers: [Orders] })
    await assert.rejects(
      NestFactory.createApplicationContext(root, { logger: false, abortOnError: false }),
      message,
    )
  }
  await rejected(
    [KafkaListener({ topics: 'orders', application: 'archive' })],
    /Orders.placed needs a KafkaModule with the name archive/,
  )
  await rejected(
    [KafkaListener('orders'), UsePipes({ transform: ignore })],
    /Orders.placed takes \(record, context\)/,
  )
})

test('the compiler checks the method against the schema, the topic map and batch', () => {
  const on = <Value>(): TypedPropertyDescriptor<
    (record: ConsumerRecord<string | null, Value>) => void
  > => ({})
  const validated = KafkaListener({ topics: 'orders', schema: z.object({ id: z.number() }) })
  const mapped = kafkaListenerFor<{ orders: { value: 'integer' } }>()('orders')
  validated({}, 'method', on<{ id: number }>())
  mapped({}, 'method', on<number | null>())
  KafkaListener('orders')({}, 'method', on<Date>())
  // @ts-expect-error -- The schema has a number.
  validated({}, 'method', on<{ id: string }>())
  // @ts-expect-error -- The topic has numbers.
  mapped({}, 'method', on<string>())
  // @ts-expect-error -- A batch is an array.
  KafkaListener({ topics: 'orders', batch: true })({}, 'method', on<Date>())
})

test('a handler that closes the application finishes before the other modules end', async (t) => {
  const events: string[] = []
  const closed = Promise.withResolvers<void>()
  class Orders {
    async placed(): Promise<void> {
      closed.resolve(app.close())
      await sleep(50)
      events.push('handled')
    }
    onModuleDestroy(): void {
      events.push('destroyed')
    }
  }
  decorate(Orders, 'placed', KafkaListener({ topics: 'orders' }))
  const app = await start(t, ['orders'], { providers: [Orders] })
  await app.get(KafkaTester).broker.produce('orders', '1')
  await closed.promise
  assert.deepEqual(events, ['handled', 'destroyed'])
})

test('a filter of a transactional listener commits nothing of the failed method', async (t) => {
  const send = (value: string): Promise<unknown> =>
    app.get(KafkaTemplate).send({ topic: 'out', value })
  class Orders {
    async placed(): Promise<never> {
      await send('debit')
      throw new Error('no credit')
    }
  }
  const filter = { catch: () => send('declined').then(() => 'reply') }
  decorate(
    Orders,
    'placed',
    KafkaListener({ topics: 'orders', transactional: true, replyTo: 'out' }),
    UseFilters(filter),
  )
  const app = await start(t, ['orders', 'out'], {
    imports: [KafkaModule.forRoot({ ...options, transactionalIdPrefix: 'a-' })],
    providers: [Orders],
  })
  const { broker } = app.get(KafkaTester)
  await broker.produce('orders', '1')
  const records = await broker.records('out', { atLeast: 2, isolation: 'read_committed' })
  assert.deepEqual(
    records.map(({ value }) => value),
    ['"declined"', '"reply"'],
  )
  await broker.groups.caughtUp('shop', 'orders')
})

test('a filter does not cost the other records of a batch their results', async (t) => {
  class Orders {
    async placed(records: Received[]): Promise<void> {
      for (const record of records) {
        await app.get(KafkaTemplate).send({ topic: 'out', value: record.value })
        if (record.value === 2) throw new Error('bad')
      }
    }
  }
  const listener = KafkaListener({ topics: 'orders', transactional: true, batch: true })
  decorate(Orders, 'placed', listener, UseFilters({ catch: () => true }))
  const app = await start(t, ['orders', 'out'], {
    imports: [KafkaModule.forRoot({ ...options, transactionalIdPrefix: 'a-' })],
    providers: [Orders],
  })
  const { broker } = app.get(KafkaTester)
  await broker.produce('orders', ['1', '2', '3'])
  const records = await broker.records('out', { atLeast: 2, isolation: 'read_committed' })
  assert.equal(records.map(({ value }) => value).join(), '1,3')
})

test('the records behind one that a filter has handled are delivered again', async (t) => {
  const handled: number[] = []
  class Orders {
    placed(records: Received[]): void {
      for (const record of records) {
        if (record.value === 2) throw new BatchFailedError(record, new Error('bad'))
        handled.push(record.value)
      }
    }
  }
  const listener = KafkaListener({ topics: 'orders', batch: true })
  decorate(Orders, 'placed', listener, UseFilters({ catch: () => true }))
  const app = await start(t, ['orders'], { providers: [Orders] })
  const { broker } = app.get(KafkaTester)
  await broker.produce('orders', ['1', '2', '3'])
  await broker.groups.caughtUp('shop', 'orders')
  assert.deepEqual(handled, [1, 3])
  assert.equal(app.get(KafkaApplication).listener('Orders.placed').status().counts.deadLetters, 0)
})
