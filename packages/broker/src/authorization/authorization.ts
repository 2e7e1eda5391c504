import { aclText, Authorizer, longHost, parseRange, principalText } from '@samsa/auth'
import type { Access, Acl, Principal } from '@samsa/auth'
import { authorizerConfig, delayedTopicsIn, topicsByQueue } from '@samsa/config'
import type { AuthorizerState, BrokerConfig } from '@samsa/config'
import { configKey, metadataVersionSupports, ResourceType } from '@samsa/metadata'
import type { Manifest, MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'
import type { MetricRegistry } from '@samsa/metrics'
import type { Logger, LoggerLevels, World } from '@samsa/ports'
import type { Session } from '@samsa/wire'
import { ClientDecisions } from './client-decisions.ts'
import type { Client, Rules } from './client-decisions.ts'
import { DecisionLog } from './decision-log.ts'
import { RequestAccess } from './request-access.ts'
import type { DecisionListener, RequestName } from './request-access.ts'
import { groupsOf, nodesWithoutGroups } from './token-groups.ts'

const ALL_BROKERS = configKey({ type: ResourceType.BROKER, name: '' })

export interface AuthorizationOptions {
  readonly world: World
  readonly config: { readonly static: BrokerConfig }
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
}

/** The authorizer of a node: follows the ACLs in the metadata log, and gives each request its `Access`. */
export class Authorization implements MetadataPublisher {
  readonly name = 'authorizer'
  /** Returns the user as which this node logs in on the controller listener, if that is known. */
  ownUser: () => string | undefined = () => undefined
  readonly #groupsClaim: string | undefined
  readonly #config: BrokerConfig
  readonly #logger: Logger
  readonly #decisions: DecisionLog
  readonly #sessions = new WeakMap<Session, { readonly principal: Principal; readonly client: ClientDecisions }>()
  #rules: Rules

  constructor({ world, config, logging, registry }: AuthorizationOptions, audit: DecisionListener | undefined) {
    this.#config = config.static
    const settings = authorizerConfig(config.static)
    const authorizer = new Authorizer(settings)
    const isNode = (principal: string): boolean => {
      const name = this.ownUser()
      return settings.nodePrincipals.has(principal) || (name !== undefined && principal === principalText({ type: 'User', name }))
    }
    this.#groupsClaim = settings.groupsClaim
    this.#rules = { authorizer, isLoaded: false, isNode, usesGroups: false }
    this.#logger = logging.logger('kafka.authorizer.logger')
    this.#decisions = new DecisionLog(this.#logger, world.clock, registry, audit)
    registry.gauge('samsa.server:type=Authorizer,name=AclCount', () => authorizer.aclCount)
  }

  get rules(): Rules {
    return this.#rules
  }

  get state(): AuthorizerState {
    const { superUsers, allowsIfNoAcl } = this.#rules.authorizer.settings
    return { superUsers: [...superUsers], allowsIfNoAcl, usesGroups: this.#rules.usesGroups }
  }

  /** Until the ACLs are loaded, only super users get their true permissions. */
  canDecideFor(principal: string): boolean {
    const { isLoaded, authorizer } = this.#rules
    return isLoaded || authorizer.settings.superUsers.has(principal)
  }

  /** The access of a request on a connection of this node. */
  accessOf(session: Session, request: RequestName): Access {
    const { principal, clientHost, listenerName } = session
    let known = this.#sessions.get(session)
    // Each authentication replaces the principal of the session.
    if (known?.principal !== principal) {
      const isOnControllerListener = this.#config.controllerListenerNames.includes(listenerName)
      const groups = groupsOf(session.login, this.#groupsClaim)
      const identity = { principal: principalText(principal), groups, clientHost, listenerName, isOnControllerListener }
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
    const mayHaveSwitched = delta.changedConfigs.has(ALL_BROKERS)
    if (mayHaveSwitched)
      rules.authorizer.topicsByQueue = topicsByQueue(delayedTopicsIn(image.configs.get(ALL_BROKERS)?.values ?? new Map()))
    // The snapshot that a node starts with may be old. The log is read only when the quorum has a leader.
    const isLoaded = rules.isLoaded || manifest.from === 'log'
    const usesGroups = image.cluster === delta.base.cluster ? rules.usesGroups : this.#allUseGroups(image)
    if (delta.changedAcls.size > 0 || mayHaveSwitched || isLoaded !== rules.isLoaded || usesGroups !== rules.usesGroups)
      this.#rules = { ...rules, isLoaded, usesGroups }
  }

  #allUseGroups(image: MetadataImage): boolean {
    if (this.#groupsClaim === undefined) return false
    const nodes = nodesWithoutGroups(image)
    if (nodes.length > 0)
      this.#logger.warn('the groups of tokens are ignored, because some nodes lack sasl.oauthbearer.groups.claim.name', { nodes })
    return nodes.length === 0
  }

  #warnAboutHost(acl: Acl, { features }: MetadataImage): void {
    if (parseRange(acl.host) !== undefined && !metadataVersionSupports.addressRanges(features.metadataVersion ?? 0)) {
      this.#logger.warn('an ACL with an address range had no effect before Apache Kafka 4.4, and is in effect on this node', {
        acl: aclText(acl),
      })
    } else if (longHost(acl.host) !== acl.host) {
      this.#logger.warn('an ACL matches no client, because its host is not in the long form', {
        acl: aclText(acl),
        longForm: longHost(acl.host),
      })
    }
  }
}
