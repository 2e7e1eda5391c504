import { lookup } from 'node:dns/promises'
import type { BrokerConfig } from '@samsa/config'
import { critical, note, warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import type { PlannedService } from '@samsa/platform/node'
import { isFree, isWildcard, listensOn, portHolder, SERVICES } from '@samsa/platform/setup'
import type { HostAndPort } from '@samsa/service-kit/settings'
import { addressText, isLoopback, messageOf } from '@samsa/stdx'

/** Whether a node can listen and be found. `pid` is its process, if it runs. */
export async function* addressFindings(
  config: BrokerConfig,
  services: readonly PlannedService[],
  pid: string | undefined,
): AsyncGenerator<Finding> {
  for (const listener of pid === undefined ? config.listeners : []) {
    const reason = await whyNotListen(listener)
    if (reason !== undefined)
      yield critical(
        `The listener ${listener.listenerName} cannot start: ${reason}.`,
        'Free the address, or change listeners.',
      )
  }
  for (const service of services) {
    const { name, isConfigured, port } = service
    if (pid !== undefined && listensOn(pid, port)) continue
    const reason = service.rejection ?? (await whyNotListen(service))
    const advice = `The broker runs without it. Set ${name}.listener to another address, or start with --without ${name}.`
    if (reason !== undefined)
      yield (isConfigured ? warning : note)(
        `${SERVICES[name].title} cannot start: ${reason}.`,
        advice,
      )
  }
  yield* ofAdvertised(config)
}

async function whyNotListen(address: HostAndPort): Promise<string | undefined> {
  try {
    if (await isFree(address.port, address.host)) return undefined
    return `port ${address.port} is in use by ${portHolder(address.port) ?? 'a process of another user, which may be the node itself'}`
  } catch (error) {
    return `this machine cannot listen on ${addressText(address)} (${messageOf(error)})`
  }
}

async function* ofAdvertised({
  advertisedListeners,
  listeners,
}: BrokerConfig): AsyncGenerator<Finding> {
  const advice = 'Set advertised.listeners to an address that clients can reach.'
  for (const { listenerName: name, host, port } of advertisedListeners) {
    const bound = listeners.find(({ listenerName }) => listenerName === name)
    if (bound === undefined || isWildcard(host)) continue
    if ((await lookup(host).catch(() => undefined)) === undefined)
      yield warning(
        `The listener ${name} advertises the name ${host}, which this machine cannot resolve.`,
        advice,
      )
    else if (isLoopback(host) && !isLoopback(bound.host))
      yield note(
        `The listener ${name} advertises ${host}, so clients on other machines fail after their first request.`,
        advice,
      )
    if (port !== bound.port)
      yield note(
        `The listener ${name} has port ${bound.port} and advertises ${port}, which needs a forwarded port.`,
        advice,
      )
  }
}
