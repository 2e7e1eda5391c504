import { ContextIdFactory } from '@nestjs/core'
import type { ContextId, DiscoveryService, ExternalContextCreator, ModuleRef } from '@nestjs/core'
import { BatchFailedError } from '@samsa/listeners'
import type { ListenerContext } from '@samsa/listeners'
import { isObservable, lastValueFrom } from 'rxjs'

/** Nest's description of a provider or controller. */
export type Wrapper = ReturnType<DiscoveryService['getProviders']>[number]

export interface NestServices {
  readonly moduleRef: ModuleRef
  readonly contexts: ExternalContextCreator
}

export interface ListenerMethod {
  readonly id: string
  readonly wrapper: Wrapper
  readonly method: string
  readonly enhancers: boolean | undefined
}

type Handler = (input: unknown, context: ListenerContext) => unknown
type Method = (...parameters: unknown[]) => unknown

/** The keys under which Nest's decorators store their metadata. */
const GUARDS = '__guards__'
const INTERCEPTORS = '__interceptors__'
const FILTERS = '__exceptionFilters__'
const CAUGHT = '__filterCatchExceptions__'
const PIPES = '__pipes__'
const PARAMETERS = '__routeArguments__'

/**
 * The function that calls a `@KafkaListener` method: directly if possible, else through Nest's
 * enhancers, and on a new instance if it is request-scoped.
 */
export function createHandler(
  { moduleRef, contexts }: NestServices,
  { id, wrapper, method, enhancers }: ListenerMethod,
): Handler {
  const sample = wrapper.instance
  const has = (key: string): boolean =>
    Reflect.hasMetadata(key, sample[method]) || Reflect.hasMetadata(key, sample.constructor)
  if (
    Reflect.hasMetadata(PIPES, sample[method]) ||
    Reflect.hasMetadata(PARAMETERS, sample.constructor, method)
  )
    throw new TypeError(
      `Listener ${id} takes (record, context), without pipes or parameter decorators: validate with the option schema`,
    )
  const isEnhanced = enhancers ?? [GUARDS, INTERCEPTORS, FILTERS].some(has)
  const filters: object[] = [sample[method], sample.constructor].flatMap(
    (target) => Reflect.getMetadata(FILTERS, target) ?? [],
  )

  const bind = (instance: Record<string, Handler>, contextId?: ContextId): Handler => {
    const callback = instance[method] as Method
    if (!isEnhanced) return (input, context) => settled(callback.call(instance, input, context))
    const enhance = (
      target: Method,
      used: Parameters<ExternalContextCreator['create']>[7],
    ): Handler =>
      contexts.create(
        instance,
        target,
        method,
        undefined,
        undefined,
        contextId,
        wrapper.id,
        used,
        'kafka',
      )
    const call = enhance(callback, { guards: true, interceptors: true, filters: false })
    return async (input, context) => {
      try {
        return await call(input, context)
      } catch (error) {
        // Nest would go on to the global filters, which are written for HTTP responses. One of them
        // could swallow the error, and the record would be lost.
        if (!filters.some((filter) => catches(filter, error))) throw error
        // The function inherits the metadata of the method, and so its filters.
        const rethrow: Method = Object.setPrototypeOf(() => Promise.reject(error), callback)
        const applyFilters = async (): Promise<unknown> => {
          const result = await settled(
            enhance(rethrow, { guards: false, interceptors: false, filters: true })(input, context),
          )
          if (!result) throw error
          return result
        }
        if (context.afterAbort === undefined) {
          const result = await applyFilters()
          if (!(Array.isArray(input) && error instanceof BatchFailedError)) return result
          // The method has not come to the rest of the batch.
          throw Object.assign(new BatchFailedError(error.record, error.cause), { isHandled: true })
        }
        // Within the method's transaction, a filter would commit what was sent before the error.
        context.afterAbort(applyFilters)
        throw error
      }
    }
  }
  if (wrapper.isDependencyTreeStatic() && !wrapper.isTransient) return bind(sample)
  return async (input, context) => {
    const contextId = ContextIdFactory.create()
    moduleRef.registerRequestByContextId(input, contextId)
    return await bind(
      await moduleRef.resolve(wrapper.token, contextId, { strict: false }),
      contextId,
    )(input, context)
  }
}

/**
 * Nothing happens in an observable until it is subscribed to. An asynchronous function may also
 * return one.
 */
function settled(result: unknown): unknown {
  if (result instanceof Promise) return result.then(settled)
  return isObservable(result) ? lastValueFrom(result, { defaultValue: undefined }) : result
}

/** `filter` is a class or an instance. */
function catches(filter: object, error: unknown): boolean {
  const types: (new () => unknown)[] =
    Reflect.getMetadata(CAUGHT, typeof filter === 'function' ? filter : filter.constructor) ?? []
  return types.length === 0 || types.some((type) => error instanceof type)
}
