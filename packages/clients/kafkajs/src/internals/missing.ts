// The parts of kafkajs's machinery that cannot work on the native client.
import { KafkaJSNotImplemented } from '../errors/errors.ts'

/** Gives a class methods that reject with `advice`. */
export function addMissingMethods(prototype: object, advice: string, names: string[]): void {
  for (const name of names) {
    const value = async (): Promise<never> => {
      throw new KafkaJSNotImplemented(`@samsa/kafkajs has no internal method ${name}: ${advice}`)
    }
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true })
  }
}

/**
 * Programs import this class to replace the method with which kafkajs 2.2.4 sets a timer each
 * millisecond. The native client has no such timer, so that patch has nothing to do.
 */
export class RequestQueue {
  constructor() {
    throw new KafkaJSNotImplemented(
      '@samsa/kafkajs has no request queue: use the option maxInFlightRequests of a producer',
    )
  }

  scheduleCheckPendingRequests(): void {}
}
