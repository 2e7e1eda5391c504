// The JSON of the REST API.
import type { ConnectorStatus, StateInfo } from '@samsa/connect-client'
import { withoutOwner } from '../config/owner.ts'
import type { RawConfig } from '../config/worker-config.ts'
import { CONNECTOR, workId } from '../group/work.ts'
import type { RestartRequest, StoredConnector } from '../storage/config-state.ts'
import type { Status } from '../storage/status-state.ts'
import type { Services } from '../worker/services.ts'
import { isRestarted } from '../worker/supervisor.ts'

export function connectorInfo(
  services: Services,
  name: string,
  { config, tasks }: Pick<StoredConnector, 'config' | 'tasks'>,
) {
  return {
    name,
    config: services.secrets.show(withoutOwner(config)),
    tasks: tasks.map((_, task) => ({ connector: name, task })),
    type: typeOf(services, config),
  }
}

/** The trace may come from a worker that does not hide secrets. */
export function stateInfo(
  { secrets }: Services,
  name: string,
  { state, workerId, trace, version }: Status,
): StateInfo {
  return {
    state,
    worker_id: workerId,
    ...(trace && { trace: secrets.redact(name, trace) }),
    version,
  }
}

/**
 * With `restart`, shows the connector and tasks that it covers as RESTARTING. Undefined if the connector has no
 * status yet.
 */
export function connectorStatus(
  services: Services,
  name: string,
  restart?: RestartRequest,
): ConnectorStatus | undefined {
  const { statuses, configs } = services.stores
  const own = statuses.statuses.get(workId(name))
  if (own === undefined) return undefined
  const shown = (status: Status, task: number): StateInfo =>
    stateInfo(
      services,
      name,
      restart && isRestarted(restart, task, status.state)
        ? { ...status, state: 'RESTARTING' }
        : status,
    )
  return {
    name,
    connector: shown(own, CONNECTOR),
    tasks: statuses
      .tasksOf(name)
      .map((status) => ({ id: status.task, ...shown(status, status.task) })),
    type: typeOf(services, configs.connectors.get(name)?.config),
  }
}

function typeOf(services: Services, config: RawConfig | undefined): string {
  const foreign = services.plugins.foreign.get(config?.['connector.class'] ?? '')
  return (services.findConnector(config)?.plugin ?? foreign)?.kind ?? 'unknown'
}
