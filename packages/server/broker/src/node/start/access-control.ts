import { authorizerConfig } from '@samsa/config'
import type { DynamicBrokerConfig } from '@samsa/config'
import { AuditLog } from '../../security/audit/audit-log.ts'
import type { NodeSasl } from '../../security/authentication/node-sasl.ts'
import { Revocation } from '../../security/authentication/revocation.ts'
import { Authorization } from '../../security/authorization/authorization.ts'
import type { AuthorizationOptions } from '../../security/authorization/authorization.ts'
import { authorizerProblem } from '../../security/authorization/authorizer-checks.ts'
import type { ControllerChannel } from '../../controller/controller-channel.ts'
import type { QuorumHost } from '../../controller/quorum/quorum-host.ts'
import { LinkEncryption } from '../../security/link-encryption.ts'
import { isOnlyController } from './node-checks.ts'
import { ClientQuotas } from '../../security/quotas/client-quotas.ts'
import { addQuotaMetrics } from '../../security/quotas/quota-metrics.ts'
import type { NodeTls } from '../../security/tls/node-tls.ts'
import { NodeStartError } from '../../base/node-start-error.ts'
import { createTopicsApi } from '../../controller/apis/controller-decisions.ts'
import { ownCaller } from '../../controller/controller-caller.ts'

/**
 * The components that limit and record what clients do. The broker and the controller of a node share
 * them.
 */
export interface AccessControl {
  /** Undefined if no authorizer is configured. */
  readonly authorization: Authorization | undefined
  readonly revocation: Revocation
  readonly quotas: ClientQuotas
  readonly audit: AuditLog | undefined
  readonly encryption: LinkEncryption
}

/** Throws a NodeStartError if a setting is wrong. */
export function createAccessControl(
  options: AuthorizationOptions & { readonly config: DynamicBrokerConfig },
  hostName: string,
): AccessControl {
  const config = options.config.static
  const problem = authorizerProblem(config, isOnlyController(config, hostName))
  if (problem !== undefined) throw new NodeStartError(problem)
  const quotas = new ClientQuotas(config, options.world.clock)
  addQuotaMetrics(options.registry, quotas)
  const encryption = new LinkEncryption(options.config, options.world.random)
  const audit = openAuditLog(options)
  return {
    authorization: authorizerConfig(config).isEnabled
      ? new Authorization(options, audit)
      : undefined,
    revocation: new Revocation(
      config,
      options.world.clock,
      options.logging.logger('samsa.revocation'),
    ),
    quotas,
    audit,
    encryption,
  }
}

/**
 * Connects them to the cluster. They receive each change of the metadata before the publishers
 * that are added later.
 */
export function connectAccessControl(
  {
    authorization,
    revocation,
    quotas,
    audit,
    config: { static: config },
    tls,
  }: AccessControl & AuthorizationOptions & { readonly tls: NodeTls },
  sasl: NodeSasl,
  quorum: QuorumHost,
  controller: ControllerChannel,
): void {
  quorum.publishTo(quotas)
  audit?.connect({
    config,
    link: sasl.link(config.interBrokerListenerName),
    createTopics: (request, done) => controller.send(createTopicsApi, ownCaller(7), request, done),
    image: () => quorum.loader.image,
  })
  const userOn = (listener = ''): string | undefined =>
    (config.listenerSecurityProtocolMap.get(listener) === 'SSL' ? tls : sasl).ownUser(listener)
  revocation.nodePrincipals = () => [
    ...config.get('authorizer.node.principals'),
    ...[config.controllerListenerNames[0], config.interBrokerListenerName]
      .flatMap((listener) => userOn(listener) ?? [])
      .map((user) => `User:${user}`),
  ]
  quorum.publishTo(revocation)
  if (authorization === undefined) return
  authorization.isCatchingUp = () => quorum.raft.isCatchingUp
  quorum.publishTo(authorization)
  authorization.revocation = revocation
  authorization.ownUser = () => userOn(config.controllerListenerNames[0])
  authorization.ownBrokerUser = () => userOn(config.interBrokerListenerName)
}

function openAuditLog(options: AuthorizationOptions): AuditLog | undefined {
  const config = options.config.static
  if ((config.get('audit.log.file') ?? config.get('audit.log.topic')) === undefined)
    return undefined
  if (config.get('audit.log.events').length === 0)
    throw new NodeStartError('audit.log.events is empty, so the audit log would record nothing')
  if (!authorizerConfig(config).isEnabled)
    options.logging
      .logger('samsa.audit')
      .warn('without authorizer.class.name the audit log records only authentication')
  return new AuditLog(config, options)
}
