import type { ISocketFactory } from '../security-types.ts'

const KEEP_ALIVE_MS = 60_000

/** Opens the same sockets as the native client, which therefore does not call it. */
export const defaultSocketFactory: ISocketFactory = ({ host, port, ssl, onConnect }) => {
  const { connect, isIP } = process.getBuiltinModule('node:net')
  const servername = isIP(host) === 0 ? { servername: host } : {}
  const socket = ssl
    ? process.getBuiltinModule('node:tls').connect({ host, port, ...servername, ...ssl }, onConnect)
    : connect({ host, port }, onConnect)
  return socket.setKeepAlive(true, KEEP_ALIVE_MS)
}
