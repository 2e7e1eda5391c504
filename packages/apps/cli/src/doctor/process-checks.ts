import { availableParallelism } from 'node:os'
import type { BrokerConfig } from '@samsa/config'
import { critical, note } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { lockHolder } from '@samsa/platform/setup'
import { counted } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { failureFindings, supervisorState } from '../local-cluster/supervisor-state.ts'
import { strandedData, supervisorFolder } from '../machine/broker-directories.ts'
import { planBrokers } from '../machine/broker-plan.ts'
import { addressFindings } from './address-checks.ts'

/** What concerns the further brokers of `broker.processes`, and their supervisor. */
export async function* processFindings(first: BrokerConfig): AsyncGenerator<Finding> {
  yield* strandedData(first)
  const cores = availableParallelism()
  let brokers: BrokerConfig[]
  try {
    brokers = planBrokers(first, cores).map(({ config }) => config)
  } catch (error) {
    if (!(error instanceof CommandError)) throw error
    return yield critical(error.message, 'No broker starts with these settings.')
  }
  if (brokers.length === 1) return
  if (brokers.length > cores)
    yield note(
      `${brokers.length} brokers share ${counted(cores, 'core')}.`,
      'More brokers than cores only cost memory: see docs/operate/sizing.md.',
    )
  for (const config of brokers.slice(1))
    yield* addressFindings(config, [], lockHolder(config.logDirs))
  const state = supervisorState({ folder: supervisorFolder(first) })
  if (state === undefined) return
  for (const { nodeId: id } of brokers)
    yield* failureFindings(state, id, `broker ${id}`, `Its log lines have process=${id}.`)
}
