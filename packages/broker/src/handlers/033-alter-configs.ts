import { AlterOperation } from '@samsa/config'
import { AlterConfigsRequest, AlterConfigsResponse } from '@samsa/protocol'
import { apiHandler, LATER } from '../api-handler.ts'
import { ofConfigs } from '../authorization/needs.ts'
import type { BrokerParts } from '../broker-parts.ts'
import { callerOf } from '../controller/controller-channel.ts'
import { alterConfigsApi } from '../controller/controller-decisions.ts'
import { mergeOutcomes, preprocessChanges } from './config-preprocessing.ts'

/** 1 throttled after answering · 2 flexible. Deprecated: it replaces all configs of a resource. */
export const alterConfigs = apiHandler<BrokerParts, typeof AlterConfigsRequest, typeof AlterConfigsResponse>({
  request: AlterConfigsRequest,
  response: AlterConfigsResponse,
  needs: ofConfigs('AlterConfigs'),
  handle(parts, request, call) {
    const changes = request.resources.map(({ resourceType, resourceName, configs }) => ({
      resourceType,
      resourceName,
      operations: configs.map(({ name, value }) => ({ name, value, configOperation: AlterOperation.SET })),
    }))
    const context = { nodeId: parts.nodeId, config: parts.config, logging: parts.logging, validateOnly: request.validateOnly }
    const done = preprocessChanges(changes, { ...context, access: call.access, servesLoggers: false })
    const resources = request.resources.filter((_, i) => done[i] === undefined)
    if (resources.length === 0) return mergeOutcomes(changes, done, [])
    parts.controller.send(alterConfigsApi, callerOf(call), { ...request, resources }, (answer) => {
      if (answer === undefined) call.close('no controller could be reached')
      else parts.turn.run(() => call.reply(mergeOutcomes(changes, done, answer.responses ?? [])))
    })
    return LATER
  },
})
