import { ConnectError } from '@samsa/connect'
import { exponentialDelayMs } from '@samsa/stdx'
import type { CommonConfig } from '../settings.ts'
import type { CaptureContext } from './database.ts'

/** Paces the attempts to reconnect, and shows the last error in the status. */
export class Retries {
  readonly #config: CommonConfig
  readonly #context: CaptureContext
  #failures = 0

  constructor(config: CommonConfig, context: CaptureContext) {
    this.#config = config
    this.#context = context
  }

  succeeded(): void {
    if (this.#failures > 0) this.#context.warning('connection', undefined)
    this.#failures = 0
  }

  /** Waits until the next attempt is due. Throws after `errors.max.retries` in a row. */
  async backOff(error: Error): Promise<void> {
    if (this.#failures === this.#config['errors.max.retries'])
      throw new ConnectError(
        `The database is not available after ${this.#failures} retries: ${error.message}`,
        { cause: error },
      )
    // If the worker dies too, only a stored offset shows that a failover has lost captured changes.
    if (this.#failures === 0) this.#context.requestCommit()
    this.#context.warning(
      'connection',
      `The database is not available, and the task keeps trying: ${error.message}`,
    )
    const largestMs = this.#config['retriable.restart.connector.wait.ms']
    await this.#context.sleep(exponentialDelayMs(this.#failures++, { firstMs: 100, largestMs }))
  }
}
