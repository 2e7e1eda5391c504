import type { ListenAddress } from '@samsa/ports'
import { addressText, present } from '@samsa/stdx'
import type { HttpService, HttpServiceHost } from './service.ts'

/** A service with its own listener. */
export interface ListeningService extends AsyncDisposable {
  readonly url: string
  readonly port: number
  /** Resolves to the reason if the service cannot continue. */
  readonly failed: Promise<unknown>
  /** Releases the port, and then closes the service. */
  close(): Promise<void>
}

const BACKLOG = 511

/**
 * Listens on `host.address`, or on the host in `listening`. Port 0 takes a free one. Starts the
 * service with the bound port. Resolves when the service is ready. If it rejects, the port is free
 * again and the service is closed.
 */
export async function serve<Host extends Pick<HttpServiceHost, 'network' | 'address'>>(
  start: (host: Host) => HttpService,
  host: NoInfer<Host>,
  listening: Partial<Pick<ListenAddress, 'host' | 'offersHttp2'>> = {},
): Promise<ListeningService> {
  const bound = Promise.withResolvers<number>()
  let service: HttpService | undefined
  const listener = host.network.listen(
    { host: host.address.host, port: host.address.port, backlog: BACKLOG, ...listening },
    {
      listening: bound.resolve,
      failed: bound.reject,
      accepted: (connection) => present(service, 'the service has started').accept(connection),
    },
  )
  const close = async (): Promise<void> => {
    await new Promise<void>((resolve) => listener.close(resolve))
    await service?.close()
  }
  const address = { ...host.address, port: await bound.promise }
  try {
    service = start({ ...host, address })
    await service.ready
  } catch (error) {
    await close()
    throw error
  }
  return {
    url: `${address.scheme}://${addressText(address)}`,
    port: address.port,
    failed: service.failed ?? new Promise(() => {}),
    close,
    [Symbol.asyncDispose]: close,
  }
}
