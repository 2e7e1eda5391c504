// A process that opens many connections, sends the same bytes on all at once, and responds with the
// number that got what they wait for.
import { sleep } from '../../harness/children.ts'
import { Connection } from '../../harness/wire/connection.ts'

export interface Storm {
  readonly port: number
  readonly count: number
  readonly bytes: Buffer
  readonly awaits: 'close' | 'response'
}

const LIMIT_MS = 20_000

async function storm({ port, count, bytes, awaits }: Storm): Promise<void> {
  const connections: Connection[] = []
  while (connections.length < count) connections.push(await Connection.open(port))
  for (const connection of connections) connection.write(bytes)
  const served = (): number =>
    connections.filter(
      (connection) => connection.closed || (awaits === 'response' && connection.receivedBytes > 0),
    ).length
  for (let waitedMs = 0; waitedMs < LIMIT_MS && served() < count; waitedMs += 20) await sleep(20)
  const result = served()
  for (const connection of connections) connection.end()
  process.send?.(result)
}

process.on('message', (order: Storm) => void storm(order))
