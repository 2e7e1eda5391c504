import { inspect } from 'node:util'
import { consumers } from '../consumers.ts'
import type { Job } from '../consumers.ts'
import type { ConsumerName } from '../table.ts'
import { until } from '../values.ts'

/** Starts the program of a row, which must run until it is closed. */
export async function startConsuming(name: ConsumerName, job: Job) {
  const running = await consumers[name](job)
  let failure: Error | undefined
  const ended = (outcome: unknown): void => {
    failure = new Error(`the program has ended: ${inspect(outcome)}`)
  }
  running.ended?.then(ended, ended)
  return {
    flow: running.flow,
    /** Rejects if the program ends first, or after the timeout. */
    async until(
      goal: string,
      holds: () => boolean | Promise<boolean>,
      timeoutMs?: number,
    ): Promise<void> {
      const hasHeld = await until(() => failure !== undefined || holds(), timeoutMs)
      if (failure !== undefined) throw failure
      if (!hasHeld) throw new Error(`timed out waiting until ${goal}`)
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await running.close()
    },
  }
}
