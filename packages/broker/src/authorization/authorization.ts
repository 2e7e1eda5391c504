import { aclText, Authorizer, longHost, parseRange, principalText } from '@samsa/auth'
import type { Access, Acl, Principal } from '@samsa/auth'
import { authorizerConfig } from '@samsa/config'
import type { BrokerConfig } from '@samsa/config'
import { metadataVersionSupports } from '@samsa/metadata'
import type { Manifest, MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'
import type { MetricRegistry } from '@samsa/metrics'
import type { Logger, LoggerLevels, World } from '@samsa/ports'
import type { Session } from '@samsa/wire'
import { ClientDecisions } from './client-decisions.ts'
import type { Client, Rules } from './client-decisions.ts'
import { DecisionLog } from './decision-log.ts'
import { RequestAccess } from './request-access.ts'
import type { RequestName } from './request-access.ts'

export interface AuthorizationOptions {
  readonly world: World
  readonly config: { readonly static: BrokerConfig }
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
}

/** The authorizer of a node: follows the ACLs in the metadata log, and gives each request its `Access`. */
export class Authorization implements MetadataPublisher {
  readonly name = 'authorizer'
  readonly #config: BrokerConfig
  readonly #log: Logger
  readonly #decisions: DecisionLog
  readonly #sessions = new WeakMap<Session, { readonly principal: Principal; readonly client: ClientDecisions }>()
  #rules: Rules

  constructor({ world, config, logging, registry }: AuthorizationOptions) {
    this.#config = config.static
    const settings = authorizerConfig(config.static)
    const authorizer = new Authorizer(settings)
    this.#rules = { authorizer, isLoaded: false, nodePrincipals: settings.nodePrincipals, usesGroups: false }
    this.#log = logging.logger('kafka.authorizer.logger')
    this.#decisions = new DecisionLog(this.#log, world.clock, registry)
    registry.gauge('samsa.server:type=Authorizer,name=AclCount', () => authorizer.aclCount)
  }

  get rules(): Rules {
    return this.#rules
  }

  /** The access of a request on a connection of this node. */
  accessOf(session: Session, request: RequestName): Access {
    const { principal, clientHost, listenerName } = session
    let known = this.#sessions.get(session)
    // Each authentication replaces the principal of the session.
    if (known?.principal !== principal) {
      const isOnControllerListener = this.#config.controllerListenerNames.includes(listenerName)
      const identity = { principal: principalText(principal), clientHost, listenerName, isOnControllerListener }
      this.#sessions.set(session, (known = { principal, client: new ClientDecisions(this, identity) }))
    }
    return new RequestAccess(known.client, request, this.#decisions)
  }

  /** The access of a request without a connection of its own, such as one that a broker has forwarded. */
  accessFor(client: Client, request: RequestName): Access {
    return new RequestAccess(new ClientDecisions(this, client), request, this.#decisions)
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage, manifest: Manifest): void {
    const rules = this.#rules
    for (const id of delta.changedAcls) {
      const acl = image.acls.get(id)
      rules.authorizer.set(id, acl)
      if (acl !== undefined) this.#warnAboutHost(acl, image)
    }
    // The snapshot that a node starts with may be old. The log is read only when the quorum has a leader.
    const isLoaded = rules.isLoaded || manifest.from === 'log'
    if (delta.changedAcls.size > 0 || isLoaded !== rules.isLoaded) this.#rules = { ...rules, isLoaded }
  }

  #warnAboutHost(acl: Acl, { features }: MetadataImage): void {
    if (parseRange(acl.host) !== undefined && !metadataVersionSupports.addressRanges(features.metadataVersion ?? 0)) {
      this.#log.warn('an ACL with an address range had no effect before Apache Kafka 4.4, and is in effect on this node', {
        acl: aclText(acl),
      })
    } else if (longHost(acl.host) !== acl.host) {
      this.#log.warn('an ACL matches no client, because its host is not in the long form', {
        acl: aclText(acl),
        longForm: longHost(acl.host),
      })
    }
  }
}
