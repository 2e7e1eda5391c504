import { supportedFeatures } from '@samsa/metadata'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import type { ControllerHost } from '../controller/controller-host.ts'
import { ControllerRegistration } from '../controller/controller-registration.ts'
import { FastFailover } from '../controller/fast-failover.ts'
import type { OpenQuorum } from './start/open-quorum.ts'
import { addControllerGauges } from '../controller/quorum/quorum-gauges.ts'
import { STOP_GRACE_MS } from './shared-context.ts'
import type { RoleOptions, SharedContext } from './shared-context.ts'

/**
 * Registers this controller with the quorum and serves its listeners (Kafka's ControllerServer).
 * Returns the component that must learn of closed connections.
 */
export function startControllerRole(
  options: RoleOptions,
  { owned, servers, turn, awake }: SharedContext,
  controller: ControllerHost,
  { quorum, localEndpoints }: OpenQuorum,
  channel: ControllerChannel,
): FastFailover {
  const { world, config, logging, registry, turns } = options
  const logger = logging.logger('kafka.server.ControllerRegistrationManager')
  const registration = { world, config: config.static, channel, endpoints: localEndpoints, logger }
  quorum.publishTo(owned.own(new ControllerRegistration(registration)))
  owned.add(() => controller.resign(STOP_GRACE_MS))
  const { network, clock } = world
  addControllerGauges(registry, controller, quorum, clock)
  const fastFailover = owned.own(
    new FastFailover({
      nodeId: config.static.nodeId,
      world: { network, clock: awake },
      logger: logging.logger('broker.fast-failover'),
      controller,
      listenerName: config.static.interBrokerListenerName,
      delayMs: config.static.get('fast.failover.delay.ms'),
      sessionTimeoutMs: config.static.get('broker.session.timeout.ms'),
    }),
  )
  quorum.onLeaderChange(() => fastFailover.leaderChanged())
  servers.serveController({
    nodeId: config.static.nodeId,
    controller,
    fastFailover,
    clock,
    config,
    logging,
    // Kafka's controllers choose the features that they advertise by the setting for APIs.
    supportedFeatures: supportedFeatures(config.static.get('unstable.api.versions.enable')),
    turn,
    authorization: options.authorization,
    quotas: options.quotas,
    turns,
    world,
  })
  return fastFailover
}
