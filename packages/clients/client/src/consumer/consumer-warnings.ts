import type { Logger } from '@samsa/ports'

export type Warn = (message: string) => void

/**
 * Sends the warnings of a consumer to the logger of the caller. Without a logger they are emitted
 * as warnings of the Node.js process.
 */
export function warningsOf(logger: Pick<Logger, 'warn'> | undefined): Warn {
  if (logger !== undefined) return (message) => logger.warn(message)
  return (message) => process.emitWarning(message, 'SamsaConsumerWarning')
}
