import { ContextIdFactory } from '@nestjs/core'
import type { ContextId, DiscoveryService, ExternalContextCreator, ModuleRef } from '@nestjs/core'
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

/** The keys under which Nest's decorators store their metadata. */
const GUARDS = '__guards__'
const INTERCEPTORS = '__interceptors__'
const FILTERS = '__exceptionFilters__'
const PIPES = '__pipes__'
const PARAMETERS = '__routeArguments__'

/** The function that calls a `@KafkaListener` method: directly if possible, else through Nest's enhancers, and on a new instance if it is request-scoped. */
export function handlerOf({ moduleRef, contexts }: NestServices, { id, wrapper, method, enhancers }: ListenerMethod): Handler {
  const sample = wrapper.instance
  const has = (key: string): boolean => Reflect.hasMetadata(key, sample[method]) || Reflect.hasMetadata(key, sample.constructor)
  if (Reflect.hasMetadata(PIPES, sample[method]) || Reflect.hasMetadata(PARAMETERS, sample.constructor, method))
    throw new TypeError(`Listener ${id} takes (record, context), without pipes or parameter decorators: validate with the option schema`)
  // A global filter is written for HTTP responses. It would swallow the error, and the record would count as handled.
  const used = { guards: true, interceptors: true, filters: has(FILTERS) }
  const isEnhanced = enhancers ?? [GUARDS, INTERCEPTORS, FILTERS].some(has)

  const bind = (instance: Record<string, Handler>, contextId?: ContextId): Handler => {
    const callback = instance[method] as (...parameters: unknown[]) => unknown
    if (isEnhanced) return contexts.create(instance, callback, method, undefined, undefined, contextId, wrapper.id, used, 'kafka')
    return (input, context) => {
      const result = callback.call(instance, input, context)
      return isObservable(result) ? lastValueFrom(result, { defaultValue: undefined }) : result
    }
  }
  if (wrapper.isDependencyTreeStatic() && !wrapper.isTransient) return bind(sample)
  return async (input, context) => {
    const contextId = ContextIdFactory.create()
    moduleRef.registerRequestByContextId(input, contextId)
    return await bind(await moduleRef.resolve(wrapper.token, contextId, { strict: false }), contextId)(input, context)
  }
}
