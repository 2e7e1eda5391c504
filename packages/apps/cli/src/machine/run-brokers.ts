import { availableParallelism, hostname } from 'node:os'
import { isOnlyController } from '@samsa/broker'
import type { BrokerConfig } from '@samsa/config'
import { readMetaProperties } from '@samsa/log'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { flagsForShare } from '@samsa/platform/heap-limit'
import { readConfiguration, validConfiguration } from '@samsa/platform/setup'
import { present } from '@samsa/stdx'
import { CommandError, untilInterrupted } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { formatNode, lockDirectories } from '../cluster/node-storage.ts'
import { forkSamsa } from '../local-cluster/node-process.ts'
import type { SupervisedNode } from '../local-cluster/node-process.ts'
import { acquireLock } from '../local-cluster/supervisor-state.ts'
import { Supervisor } from '../local-cluster/supervisor.ts'
import { needsFormatting, supervisorFolder } from './broker-directories.ts'
import { planBrokers } from './broker-plan.ts'
import type { PlannedBroker } from './broker-plan.ts'

/** The command line of `samsa start`. */
export interface MachineOptions {
  readonly file: string
  readonly override: readonly string[]
  /** The options for services, which only the first broker gets. */
  readonly serviceArgs: readonly string[]
}

/** Below the five minutes after which the unit for systemd kills all processes. */
const KILL_AFTER_MS = 280_000

/** Runs a process for each broker of `broker.processes`, until SIGTERM or Ctrl-C. */
export async function runBrokers(
  terminal: Terminal,
  first: BrokerConfig,
  options: MachineOptions,
): Promise<void> {
  const plan = planBrokers(first, availableParallelism())
  const folder = supervisorFolder(first)
  createNodeWorld().disk.makeDirectory(folder)
  const lock = await acquireLock({ folder })
  if (lock === undefined)
    throw new CommandError(
      `The brokers of ${options.file} are already running. samsa stop -c ${options.file} stops them`,
    )
  const logger = createLogging().logger('samsa.supervisor')
  const nodes = supervisedNodes(first, plan, options)
  const supervisor = new Supervisor({ folder, nodes }, (event) => logger.info(event))
  try {
    // The brokers of a supervisor that was killed may still be stopping.
    lockDirectories(plan.map(({ config }) => config.metadataLogDir))[Symbol.dispose]()
    for (const { config } of plan)
      logger.info(`Starting broker ${config.nodeId}`, {
        ports: config.listeners.map(({ port }) => port).join(','),
        directories: config.logDirs.join(','),
      })
    const interrupted = untilInterrupted(terminal.interrupted)
    await Promise.race([supervisor.start(), interrupted])
    await interrupted
  } finally {
    await supervisor.stop()
    lock.release()
  }
}

/** The further brokers take the cluster id from the first, so they wait until that is formatted. */
function supervisedNodes(
  first: BrokerConfig,
  plan: readonly PlannedBroker[],
  { file, override, serviceArgs }: MachineOptions,
): () => SupervisedNode[] {
  let clusterId: string | undefined
  const nodes = plan.map(({ config: planned }, position): SupervisedNode => {
    const { nodeId: id } = planned
    const spawn = () => {
      // The process reads the file itself, and that may have changed since the first start.
      const now = planBrokers(validConfiguration(file, '.', override), availableParallelism())
      const { config, changes } = now[position] ?? {}
      if (config?.nodeId !== id || changes === undefined)
        throw new Error(`${file} no longer describes broker ${id}. Restart all brokers`)
      if (position > 0 && needsFormatting(config))
        formatNode(config, present(clusterId, 'the first broker is formatted'))
      // The old name of the id causes a warning, so it is only passed if the user has it too.
      const hasOldName = readConfiguration(file, override).properties.has('broker.id')
      const own = [...changes].filter(([key]) => key !== 'broker.id' || hasOldName)
      const settings = [...override, ...own.map(([key, value]) => `${key}=${value}`)]
      const args = settings.map((setting) => `--override=${setting}`)
      // With the cluster id, a further broker would format the mount point of a missing disk.
      const env = { ...process.env, ...(position > 0 && { CLUSTER_ID: undefined }) }
      return forkSamsa(
        ['start', '--supervised', '-c', file, ...args, ...(position === 0 ? serviceArgs : [])],
        undefined,
        { env, execArgv: flagsForShare(plan.length) },
      )
    }
    // The only controller of a cluster stops after the brokers that need it.
    const role = isOnlyController(planned, hostname()) ? 'controller' : 'broker'
    return { id, role, name: `broker ${id}`, killAfterMs: KILL_AFTER_MS, spawn }
  })
  const { disk } = createNodeWorld()
  return () => {
    const meta = clusterId === undefined && readMetaProperties(disk, first.metadataLogDir)
    if (typeof meta === 'object') clusterId = meta.clusterId
    return clusterId === undefined ? nodes.slice(0, 1) : nodes
  }
}
