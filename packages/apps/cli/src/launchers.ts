import type { Launchers } from '@samsa/kafka-tools'
import { CommandError, processTerminal } from '@samsa/terminal'

/** The servers of `kafka-server-start` and the `connect-*` tools. Each is loaded when it starts. */
export const launchers: Launchers = {
  async node(io, config, override) {
    const { startNodeCommand } = await import('./start/start.ts')
    try {
      return await startNodeCommand(processTerminal(), { config, override, isKafkaTool: true })
    } catch (error) {
      const { SetupError } = await import('@samsa/service-kit')
      if (!(error instanceof CommandError || error instanceof SetupError)) throw error
      io.err(`${error.message}\n`)
      return 1
    }
  },

  async connectWorker(...args) {
    const { workerOfFile } = await import('./connect/run-worker.ts')
    return await workerOfFile(...args)
  },

  async mirrorMaker(...args) {
    const { runMirrorMaker } = await import('./mirror/run-mirror-maker.ts')
    return await runMirrorMaker(...args)
  },
}
