import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { ownValue } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { withCluster } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'

export interface VerbCall<Options> {
  readonly terminal: Terminal
  readonly cluster: Cluster
  readonly admin: Admin
  /** The arguments after the verb. */
  readonly names: readonly string[]
  readonly options: Options
}

/** A command that connects to the cluster, runs one of these verbs, and returns the exit code. */
export function verbCommand<Options extends ConnectionOptions>(
  verbs: Readonly<Record<string, (call: VerbCall<Options>) => Promise<void>>>,
) {
  return async (terminal: Terminal, verb: string, names: readonly string[], options: Options) => {
    const run = ownValue(verbs, verb)
    if (run === undefined)
      throw new CommandError(`Unknown verb '${verb}': use one of ${Object.keys(verbs).join(', ')}`)
    return await withCluster(options, async (cluster) => {
      await run({ terminal, cluster, admin: new Admin(cluster), names, options })
      return 0
    })
  }
}
