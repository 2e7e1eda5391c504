import { connect } from 'node:net'
import type { ISocketFactory } from '../../src/index.ts'
import { FrameScanner } from '../../src/wire/frame-scanner.ts'

/** Counts the most requests that were without a response on one socket. */
export function countFlights() {
  let most = 0
  const socketFactory: ISocketFactory = ({ host, port, onConnect }) => {
    let open = 0
    const requests = new FrameScanner(
      4,
      () => 'head',
      () => (most = Math.max(most, ++open)),
    )
    const responses = new FrameScanner(
      4,
      () => 'head',
      () => open--,
    )
    const socket = connect({ host, port }, onConnect)
    const write = socket.write.bind(socket)
    socket.write = (chunk: Buffer) => {
      requests.push(chunk)
      return write(chunk)
    }
    return socket.on('data', (chunk: Buffer) => responses.push(chunk))
  }
  return { config: { socketFactory }, most: () => most }
}
