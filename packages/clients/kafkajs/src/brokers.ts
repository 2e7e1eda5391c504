import { parseBootstrapServers, UnreachableError } from '@samsa/client'
import type { BrokerAddress } from '@samsa/client'
import { messageOf } from '@samsa/stdx'
import type { BrokersFunction, KafkaConfig } from './connection-settings.ts'
import { KafkaJSConnectionError, KafkaJSNonRetriableError } from './errors/errors.ts'
import { shown } from './given-values.ts'

/** Returns the `first` addresses, and then asks the program whenever no known broker responds. */
export function rediscovery(
  brokers: BrokersFunction,
  first: string[],
): () => Promise<readonly BrokerAddress[]> {
  const unused = [first]
  return async () => {
    try {
      return parseBootstrapServers((unused.pop() ?? (await resolveBrokers(brokers))).join(','))
    } catch (cause) {
      throw new UnreachableError(messageOf(cause), { cause })
    }
  }
}

export async function resolveBrokers(brokers: KafkaConfig['brokers']): Promise<string[]> {
  const list: unknown = typeof brokers === 'function' ? await callBrokersFunction(brokers) : brokers
  if (list === undefined || list === null || list === '')
    throw new KafkaJSNonRetriableError('Failed to connect: brokers should not be null')
  if (!Array.isArray(list))
    throw new KafkaJSNonRetriableError(
      `Failed to connect: brokers should be an array such as ['localhost:9092'], not ${shown(list)}`,
    )
  if (list.length === 0)
    throw new KafkaJSNonRetriableError('Failed to connect: brokers array is empty')
  return list.map((broker: unknown, index) => {
    if (typeof broker === 'string' && broker !== '') return broker
    throw new KafkaJSNonRetriableError(
      `Failed to connect: broker at index ${index} is invalid "${typeof broker}"`,
    )
  })
}

async function callBrokersFunction(brokers: BrokersFunction): Promise<unknown> {
  try {
    return await brokers()
  } catch (error) {
    const reason = messageOf(error)
    const wrapped = new KafkaJSConnectionError(
      `Failed to connect: "config.brokers" threw: ${reason}`,
    )
    wrapped.stack = `${wrapped.name}\n  Caused by: ${error instanceof Error ? error.stack : reason}`
    throw wrapped
  }
}
