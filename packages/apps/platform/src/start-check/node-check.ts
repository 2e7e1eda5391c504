import { hostname } from 'node:os'
import { authorizerProblem, isOnlyController } from '@samsa/broker'
import type { ClusterOptions } from '@samsa/client'
import type { BrokerConfig, LoadedConfig } from '@samsa/config'
import type { Properties } from '@samsa/connect'
import { readConsoleSettings } from '@samsa/console'
import { readGatewaySettings } from '@samsa/gateway'
import { readMonitorSettings } from '@samsa/monitor'
import { createLogging } from '@samsa/node-runtime'
import type { Logger } from '@samsa/ports'
import { readRegistrySettings } from '@samsa/registry'
import { verdictFor } from '@samsa/service-kit'
import type { StartVerdict } from '@samsa/service-kit'
import { checkSqlService } from '@samsa/sql-server'
import { addressText, listSecrets, redactText } from '@samsa/stdx'
import { checkConnectService } from '../connect/service.ts'
import { hostedBalanceSettings } from '../hosted/balance.ts'
import { hostedWorker } from '../hosted/connect.ts'
import { rejectReservedKeys } from '../hosted/registry.ts'
import { serviceProperties } from '../hosted/service-properties.ts'
import { hostedSettings } from '../hosted/service.ts'
import { hostedSql } from '../hosted/sql.ts'
import { describeSettings } from '../node/node-info.ts'
import type { NodeSettings } from '../node/node-info.ts'
import { planServices, serviceWarnings } from '../node/service-plan.ts'
import type { PlannedService, PlanOptions } from '../node/service-plan.ts'
import { loadTaskAssignors } from '../node/task-assignors.ts'
import type { ServiceName } from '../setup/catalog.ts'
import { readServiceUrls } from '../setup/service-urls.ts'

export interface CheckedNode {
  /** For the verdict on its file. */
  readonly name: string
  readonly loaded: LoadedConfig
  readonly options: PlanOptions
}

/** The user who runs the check. */
interface Caller {
  readonly cluster: ClusterOptions
  /** The same with Kafka's keys. */
  readonly client: Properties
}

/**
 * What a node of this version would do at its start with its file, and its services with their
 * connectors and queries.
 */
export async function checkNode(node: CheckedNode, caller: Caller): Promise<StartVerdict[]> {
  const { name, loaded, options } = node
  const { config } = loaded
  const secrets = listSecrets({ ...Object.fromEntries(loaded.properties), ...caller.client })
  const hide = (verdict: StartVerdict): StartVerdict => ({
    ...verdict,
    reasons: verdict.reasons.map((reason) => redactText(reason, secrets)),
  })
  if (config === undefined) return [hide(verdictFor('node', name, 'stops', loaded.problems))]
  const plan = planServices(config, options)
  const verdicts = [
    await attempt('node', name, async (logger) => {
      const problem = authorizerProblem(config, isOnlyController(config, hostname()))
      if (problem !== undefined) throw new Error(problem)
      for (const warning of [...loaded.warnings, ...serviceWarnings(config, plan)])
        logger.warn(warning)
      await loadTaskAssignors(config, logger)
    }),
  ]
  if (config.isBroker) {
    const info = withServices(config, plan, options.config)
    for (const service of plan) verdicts.push(...(await checkService(info, service, caller)))
    const readBalance = (): unknown => hostedBalanceSettings(serviceProperties(info, 'balance'))
    if (config.get('balance.enable'))
      verdicts.push(await attempt('service', 'balance', readBalance))
  }
  return verdicts.map(hide)
}

function withServices(
  config: BrokerConfig,
  plan: readonly PlannedService[],
  configFile: string | undefined,
): NodeSettings {
  const info = { ...describeSettings(config), configFile }
  const scheme = info.forClients.protocol.endsWith('SSL') ? 'https' : 'http'
  for (const { name, host, port } of plan) {
    const url = `${scheme}://${addressText({ host: host || 'localhost', port })}`
    info.addresses[name] = { host, port, scheme, url, isLoopback: false }
  }
  return info
}

async function checkService(
  info: NodeSettings,
  { name, rejection }: PlannedService,
  { cluster, client }: Caller,
): Promise<StartVerdict[]> {
  if (rejection !== undefined) return [verdictFor('service', name, 'stops', [rejection])]
  const properties = serviceProperties(info, name)
  const stored: StartVerdict[] = []
  const verdict = await attempt('service', name, async (logger) => {
    const settings = hostedSettings(info, name, properties)
    const mustEncrypt = info.forClients.protocol === 'SASL_SSL'
    const steps: Record<ServiceName, () => unknown> = {
      console() {
        readServiceUrls(settings, mustEncrypt)
        readConsoleSettings(settings)
      },
      registry() {
        rejectReservedKeys(settings)
        readRegistrySettings({ settings, logger })
      },
      monitor: () => readMonitorSettings({ settings, logger }),
      gateway: () => readGatewaySettings({ settings, logger, mustEncrypt }),
      async connect() {
        // The check asks for no permission of an owner.
        const { ownership, ...worker } = hostedWorker(info, properties, async () => false)
        const hosted = { hasAuthentication: info.requiresAuthentication }
        const access = () => ({ ownership, hosted })
        stored.push(...(await checkConnectService({ ...worker, access }, client)))
      },
      async sql() {
        stored.push(...(await checkSqlService({ ...hostedSql(info, settings), cluster, logger })))
      },
    }
    await steps[name]()
  })
  return [verdict, ...stored]
}

/** A step that throws stops its subject. Its warnings are about settings without an effect. */
async function attempt(
  kind: string,
  name: string,
  step: (logger: Logger) => unknown,
): Promise<StartVerdict> {
  const warnings: string[] = []
  const logging = createLogging({ level: 'WARN', sink: (line) => void warnings.push(line.message) })
  try {
    await step(logging.logger('samsa'))
    return verdictFor(kind, name, 'ignores', warnings)
  } catch (error) {
    return verdictFor(kind, name, 'stops', [error])
  }
}
