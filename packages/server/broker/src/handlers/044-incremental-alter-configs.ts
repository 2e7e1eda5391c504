import { CLUSTER_NAME } from '@samsa/auth'
import { ConfigResourceType } from '@samsa/config'
import { apis } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { eachOf, ofConfigs } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { controllerHandler } from './controller-context.ts'
import { incrementalAlterConfigsApi } from '../controller/apis/controller-decisions.ts'
import { alterConfigsError, notController } from '../controller/apis/error-responses.ts'
import { code } from '../base/error-codes.ts'
import { applyLoggerOperations } from './broker-loggers.ts'
import { changeConfigs, rejected } from './config-changes.ts'
import { buildCaller } from '../controller/controller-caller.ts'

/** 1 flexible (KIP-339). */
export const incrementalAlterConfigs = brokerHandler(apis.IncrementalAlterConfigs, {
  needs: ofConfigs('AlterConfigs'),
  handle(context, request, call) {
    const changes = request.resources.map(({ resourceType, resourceName, configs }) => ({
      resourceType,
      resourceName,
      operations: configs,
    }))
    return changeConfigs(
      context,
      call,
      changes,
      { validateOnly: request.validateOnly, servesLoggers: true },
      (part, done) => {
        const resources = part.map(({ operations, ...resource }) => ({
          ...resource,
          configs: [...operations],
        }))
        context.controller.send(
          incrementalAlterConfigsApi,
          buildCaller(call),
          { ...request, resources },
          done,
        )
      },
    )
  },
})

/**
 * The handler for controller listeners. It sets the log levels of this node, and passes all other
 * changes to the controller.
 */
export const controllerIncrementalAlterConfigs = controllerHandler(apis.IncrementalAlterConfigs, {
  needs: [...ofConfigs('AlterConfigs'), eachOf('Cluster', 'ClusterAction')],
  handle(context, request, call) {
    const isLogger = (type: number): boolean => type === ConfigResourceType.BROKER_LOGGER
    const levels = request.resources
      .filter(({ resourceType }) => isLogger(resourceType))
      .map(({ resourceType, resourceName, configs }) => ({
        resourceType,
        resourceName,
        ...(call.access.allows('ClusterAction', 'Cluster', CLUSTER_NAME)
          ? applyLoggerOperations(
              context.logging,
              context.nodeId,
              { resourceType, resourceName, operations: configs },
              request.validateOnly,
            )
          : rejected(code.CLUSTER_AUTHORIZATION_FAILED, null)),
      }))
    const resources = request.resources.filter(({ resourceType }) => !isLogger(resourceType))
    if (resources.length === 0) return { responses: levels }
    const caller = { ...buildCaller(call), direct: true } as const
    incrementalAlterConfigsApi.serve(
      context.controller,
      caller,
      { ...request, resources },
      (result) => {
        const { responses = [] } =
          result ?? alterConfigsError({ ...request, resources }, notController(context.controller))
        context.turn.run(() => call.reply({ responses: [...responses, ...levels] }))
      },
    )
    return LATER
  },
})
