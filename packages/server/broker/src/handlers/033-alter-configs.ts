import { AlterOperation } from '@samsa/config'
import { apis } from '@samsa/protocol'
import { ofConfigs } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { alterConfigsApi } from '../controller/apis/controller-decisions.ts'
import { changeConfigs } from './config-changes.ts'
import { buildCaller } from '../controller/controller-caller.ts'

/** 1 throttled after responding · 2 flexible. Deprecated: it replaces all configs of a resource. */
export const alterConfigs = brokerHandler(apis.AlterConfigs, {
  needs: ofConfigs('AlterConfigs'),
  handle(context, request, call) {
    const changes = request.resources.map(({ resourceType, resourceName, configs }) => ({
      resourceType,
      resourceName,
      operations: configs.map(({ name, value }) => ({
        name,
        value,
        configOperation: AlterOperation.SET,
      })),
    }))
    return changeConfigs(
      context,
      call,
      changes,
      { validateOnly: request.validateOnly, servesLoggers: false },
      (part, done) => {
        const resources = part.map(({ operations, ...resource }) => ({
          ...resource,
          configs: [...operations],
        }))
        context.controller.send(alterConfigsApi, buildCaller(call), { ...request, resources }, done)
      },
    )
  },
})
