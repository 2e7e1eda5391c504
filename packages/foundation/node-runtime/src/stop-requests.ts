// On Windows, SIGTERM kills a process without running its handlers. A named pipe replaces it there.
// By default only the user who has created a pipe, and administrators, may write to it.
import { once } from 'node:events'
import { connect, createServer } from 'node:net'

const pipeOf = (pid: number): string => `\\\\.\\pipe\\samsa-stop-${pid}`

/** Lets `requestStop` reach this process's handlers of SIGTERM. Call it once. */
export function acceptStopRequests(): void {
  if (process.platform !== 'win32') return
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.once('data', () => process.emit('SIGTERM', 'SIGTERM'))
  })
  server.on('error', ({ message }) => process.emitWarning(`samsa stop will not work: ${message}`))
  server.listen(pipeOf(process.pid)).unref()
}

/** Asks a process to stop cleanly, and does not wait for that. Rejects if it cannot be reached. */
export async function requestStop(pid: number): Promise<void> {
  if (process.platform !== 'win32') return void process.kill(pid, 'SIGTERM')
  const socket = connect(pipeOf(pid))
  await once(socket, 'connect')
  // The process may exit before the pipe is closed.
  socket.on('error', () => {})
  await new Promise<void>((resolve) => void socket.end('stop', resolve))
}
