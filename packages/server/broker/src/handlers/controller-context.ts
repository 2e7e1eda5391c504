import type { DynamicBrokerConfig } from '@samsa/config'
import type { VersionRange } from '@samsa/metadata'
import type { Clock, LoggerLevels } from '@samsa/ports'
import type { Authorization } from '../security/authorization/authorization.ts'
import type { TurnContext } from '../base/in-turns.ts'
import type { ClientQuotas } from '../security/quotas/client-quotas.ts'
import type { ActiveController } from '../controller/active-controller.ts'
import type { FastFailover } from '../controller/fast-failover.ts'
import { apiHandler } from '../requests/api-handler.ts'
import type { HandlerFactory } from '../requests/api-handler.ts'

/** All that the handlers of controller listeners use. */
export interface ControllerRoleContext extends TurnContext {
  readonly nodeId: number
  readonly controller: ActiveController
  readonly fastFailover: FastFailover
  readonly clock: Clock
  readonly config: DynamicBrokerConfig
  readonly logging: LoggerLevels
  readonly supportedFeatures: ReadonlyMap<string, VersionRange>
  /** Undefined if no authorizer is configured. */
  readonly authorization: Authorization | undefined
  readonly quotas: ClientQuotas
}

/** Creates a handler for the listeners of a controller. */
export const controllerHandler: HandlerFactory<ControllerRoleContext> = apiHandler
