import {
  AclCode,
  aclText,
  Authorizer,
  CLUSTER_NAME,
  longHost,
  parsePrincipal,
  parseRange,
  principalText,
} from '@samsa/auth'
import type { Access, Acl, AuthorizerState, Impersonation, Principal } from '@samsa/auth'
import { authorizerConfig, delayedTopicsIn, topicsByQueue } from '@samsa/config'
import type { BrokerConfig } from '@samsa/config'
import { metadataVersionSupports } from '@samsa/metadata'
import type { Manifest, MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'
import type { MetricRegistry } from '@samsa/metrics'
import type { Logger, LoggerLevels, World } from '@samsa/ports'
import type { Session } from '@samsa/wire'
import type { Revocation } from '../authentication/revocation.ts'
import { ClientDecisions } from './client-decisions.ts'
import type { Client, Rules } from './client-decisions.ts'
import { DecisionLog } from './decision-log.ts'
import { RequestAccess } from './request-access.ts'
import type { DecisionListener, RequestName } from './request-access.ts'
import { ALL_BROKERS, reservedResources } from './reserved-resources.ts'
import { readGroups, nodesWithoutGroups } from './token-groups.ts'

export interface AuthorizationOptions {
  readonly world: World
  readonly config: { readonly static: BrokerConfig }
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
}

/**
 * The authorizer of a node: follows the ACLs in the metadata log, and gives each request its
 * `Access`.
 */
export class Authorization implements MetadataPublisher {
  readonly name = 'authorizer'
  /**
   * Returns the user as which this node authenticates on the controller listener, if that is known.
   */
  ownUser: () => string | undefined = () => undefined
  /** The same for the inter-broker listener. */
  ownBrokerUser: () => string | undefined = () => undefined
  /** Whether the node knows of committed metadata that it has yet to fetch. */
  isCatchingUp: () => boolean = () => false
  /** Set when the node has joined its cluster. */
  revocation: Revocation | undefined
  readonly #groupsClaim: string | undefined
  readonly #config: BrokerConfig
  readonly #logger: Logger
  readonly #decisions: DecisionLog
  readonly #sessions = new WeakMap<
    Session,
    { readonly principal: Principal; readonly client: ClientDecisions }
  >()
  #rules: Rules

  constructor(
    { world, config, logging, registry }: AuthorizationOptions,
    audit: DecisionListener | undefined,
  ) {
    this.#config = config.static
    const settings = authorizerConfig(config.static)
    const authorizer = new Authorizer(settings)
    const isNode = (principal: string): boolean => {
      const name = this.ownUser()
      return (
        settings.nodePrincipals.has(principal) ||
        (name !== undefined && principal === principalText({ type: 'User', name }))
      )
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
    const { authorizer, usesGroups } = this.#rules
    const { superUsers, allowsIfNoAcl } = authorizer.settings
    return {
      superUsers: [...superUsers],
      allowsIfNoAcl,
      usesGroups,
      reserved: authorizer.reserved,
      nodePrincipals: this.revocation?.nodePrincipals() ?? [],
      defaultOwner: this.#config.get('services.default.owner'),
    }
  }

  /** Until the ACLs are loaded, only super users get their true permissions. */
  canDecideFor(principal: string): boolean {
    const { isLoaded, authorizer } = this.#rules
    return isLoaded || authorizer.settings.superUsers.has(principal)
  }

  /** For a broker that has read its own registration, and so all ACLs from before its start. */
  markLoaded(): void {
    this.#rules = { ...this.#rules, isLoaded: true }
  }

  /** The access of a request on a connection of this node. */
  accessOf(session: Session, request: RequestName): Access {
    const { principal, listenerName, impersonation } = session
    let known = this.#sessions.get(session)
    // Each authentication replaces the principal of the session.
    if (known?.principal !== principal) {
      const isOnControllerListener = this.#config.controllerListenerNames.includes(listenerName)
      const groups =
        impersonation === undefined ? readGroups(session.identity, this.#groupsClaim) : undefined
      const clientHost = impersonation?.host ?? session.clientHost
      const identity = {
        principal: principalText(principal),
        groups,
        clientHost,
        listenerName,
        isOnControllerListener,
        impersonation,
      }
      this.#sessions.set(
        session,
        (known = { principal, client: new ClientDecisions(this, identity) }),
      )
    }
    return new RequestAccess(known.client, request, this.#decisions)
  }

  /**
   * Replaces the principal of a node's connection. Returns false for any other connection, and for
   * a second time.
   */
  impersonate(session: Session, impersonation: Impersonation): boolean {
    const principal = parsePrincipal(impersonation.principal)
    if (principal === undefined || !this.#mayImpersonate(session)) return false
    session.impersonation = impersonation
    session.principal = principal
    return true
  }

  /** Nobody gains by it: a node can already send the controller a request in any name (KIP-590). */
  #mayImpersonate(session: Session): boolean {
    if (
      session.impersonation !== undefined ||
      session.listenerName !== this.#config.interBrokerListenerName
    )
      return false
    const principal = principalText(session.principal)
    if (this.#rules.authorizer.settings.superUsers.has(principal)) return true
    const isNode = this.#rules.isNode(principal) || session.principal.name === this.ownBrokerUser()
    return (
      isNode &&
      this.accessOf(session, { apiKey: -1, clientId: null }).has(
        'ClusterAction',
        'Cluster',
        CLUSTER_NAME,
      )
    )
  }

  /**
   * The access of a request without a connection of its own, such as one that a broker has
   * forwarded.
   */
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
      rules.authorizer.topicsByQueue = topicsByQueue(
        delayedTopicsIn(image.configs.get(ALL_BROKERS)?.values ?? new Map()),
      )
    // The snapshot that a node starts with may be old. The log is read only when the quorum has a
    // leader, and can take many fetches.
    const isLoaded = rules.isLoaded || (manifest.from === 'log' && !this.isCatchingUp())
    const haveNodesChanged = image.cluster !== delta.base.cluster
    if (haveNodesChanged || mayHaveSwitched) rules.authorizer.reserved = reservedResources(image)
    const usesGroups = haveNodesChanged ? this.#allUseGroups(image) : rules.usesGroups
    const haveRulesChanged =
      delta.changedAcls.size > 0 ||
      mayHaveSwitched ||
      haveNodesChanged ||
      isLoaded !== rules.isLoaded
    if (haveRulesChanged) this.#rules = { ...rules, isLoaded, usesGroups }
  }

  #allUseGroups(image: MetadataImage): boolean {
    if (this.#groupsClaim === undefined) return false
    const nodes = nodesWithoutGroups(image)
    if (nodes.length > 0)
      this.#logger.warn(
        'the groups of tokens are ignored, because some nodes lack sasl.oauthbearer.groups.claim.name',
        { nodes },
      )
    return nodes.length === 0
  }

  #warnAboutHost(acl: Acl, { features }: MetadataImage): void {
    if (
      parseRange(acl.host) !== undefined &&
      !metadataVersionSupports.addressRanges(features.metadataVersion ?? 0)
    ) {
      this.#logger.warn(
        'an ACL with an address range had no effect before Apache Kafka 4.4, and is in effect on this node',
        {
          acl: aclText(acl),
        },
      )
    } else if (acl.permissionType === AclCode.ALLOW && longHost(acl.host) !== acl.host) {
      this.#logger.warn('an ACL matches no client, because its host is not in the long form', {
        acl: aclText(acl),
        longForm: longHost(acl.host),
      })
    }
  }
}
