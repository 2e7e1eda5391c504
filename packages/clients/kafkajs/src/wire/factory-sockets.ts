import type { Socket } from 'node:net'
import { NetworkError } from '@samsa/ports'
import type { Network, Released } from '@samsa/ports'
import { inMicrotask, messageOf } from '@samsa/stdx'
import type { ISocketFactory, ISocketFactoryArgs, SslOptions } from '../security-types.ts'

/** Opens connections with the program's `socketFactory`, for example through a proxy. */
export function factoryConnect(factory: ISocketFactory, ssl: SslOptions): Network['connect'] {
  // kafkajs passes the option as it is, or null, although it declares an object.
  const declaredSsl = (ssl || null) as ISocketFactoryArgs['ssl']
  return ({ host, port }, handler) => {
    let socket: Socket | undefined
    let isClosed = false
    // The handler must not be called before this function has returned.
    const onConnect = (): void => inMicrotask(() => handler.opened?.())
    const close = (error?: NetworkError): void => {
      if (isClosed) return
      isClosed = true
      socket?.destroy()
      inMicrotask(() => handler.closed(error))
    }
    try {
      const created = factory({ host, port, ssl: declaredSsl, onConnect })
      created.on('data', (chunk: Buffer) => isClosed || handler.data(chunk))
      created.on('error', (error: NodeJS.ErrnoException) =>
        close(new NetworkError(error.code ?? 'EIO', error.message)),
      )
      created.on('timeout', () => close(new NetworkError('ETIMEDOUT', 'the socket timed out')))
      for (const event of ['end', 'close']) created.on(event, () => close())
      socket = created
    } catch (error) {
      close(new NetworkError('EIO', `socketFactory failed: ${messageOf(error)}`))
    }
    return {
      remoteHost: host,
      remotePort: port,
      localHost: '',
      localPort: 0,
      get pendingBytes() {
        return socket?.writableLength ?? 0
      },
      write: (chunks: readonly Uint8Array[], released?: Released) =>
        socket?.write(Buffer.concat(chunks), (error) => released?.(Boolean(error) || isClosed)) ??
        true,
      pause: () => void socket?.pause(),
      resume: () => void socket?.resume(),
      end: () => void socket?.end(),
      destroy: () => close(),
    }
  }
}
