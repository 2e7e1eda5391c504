// Speaks enough of MySQL's protocol to respond to queries from a table, and to record requests for the
// binlog. The suites `cdc-mysql-*` and `cdc-mariadb-*` have real servers.
import { once } from 'node:events'
import { createServer } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { packetSplitter } from '../src/binlog/format/packets.ts'

/** Rows, or the number of an error. */
type Result = readonly (readonly string[])[] | number

const COM_QUERY = 0x03
const DUMPS = [0x12, 0x1e]
const OK = Buffer.from('00000002000000', 'hex')
const EOF = Buffer.from('fe00000200', 'hex')
/** The driver asks for it by itself. */
const CHARSET: [string, Result] = ['SELECT @@character_set_client', [['utf8mb4']]]
/** Protocol 4.1 with a native password, and without TLS. */
const GREETING = Buffer.concat([
  Buffer.from('\n8.0.0\0\x01\0\0\0abcdefgh\0', 'latin1'),
  Buffer.from(`0f822d0200080015${'00'.repeat(10)}`, 'hex'),
  Buffer.from('ijklmnopqrst\0mysql_native_password\0'),
])

export class MysqlServer implements AsyncDisposable {
  /** By a part of the query. Other statements succeed without rows. */
  readonly results = new Map<string, Result>()
  readonly queries: string[] = []
  readonly dumps: Buffer[] = []
  /** The response to a request for the binlog; by default one event and the end. */
  dumpError: number | undefined
  readonly #server = createServer((socket) => this.#serve(socket))

  /** Resolves to the port. */
  async listen(): Promise<number> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    return (this.#server.address() as AddressInfo).port
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server[Symbol.asyncDispose]()
  }

  #serve(socket: Socket): void {
    const send = (firstSequence: number, payloads: readonly Buffer[]): void => {
      const packets = payloads.flatMap((payload, at) => [
        Buffer.of(payload.length, payload.length >> 8, 0, firstSequence + at),
        payload,
      ])
      socket.write(Buffer.concat(packets))
    }
    let isAuthenticated = false
    const receive = (payload: Buffer): void => {
      if (isAuthenticated) send(1, this.#respond(payload))
      else send(2, [OK])
      isAuthenticated = true
    }
    socket.on('error', () => {}).on('data', packetSplitter(receive))
    send(0, [GREETING])
  }

  #respond(command: Buffer): Buffer[] {
    if (DUMPS.includes(command[0] ?? 0)) {
      this.dumps.push(command)
      return this.dumpError === undefined ? [Buffer.alloc(20), EOF] : [failure(this.dumpError)]
    }
    if (command[0] !== COM_QUERY) return []
    const sql = command.toString('utf8', 1)
    this.queries.push(sql)
    const [, result = []] = [...this.results, CHARSET].find(([part]) => sql.includes(part)) ?? []
    if (typeof result === 'number') return [failure(result)]
    const [first] = result
    if (first === undefined) return [OK]
    const type = Buffer.from('0c2d00ff000000fd0000000000', 'hex')
    const columns = first.map(() => Buffer.concat([strings(['def', '', '', '', 'c', '']), type]))
    return [Buffer.of(first.length), ...columns, EOF, ...result.map(strings), EOF]
  }
}

function strings(values: readonly string[]): Buffer {
  return Buffer.concat(values.flatMap((value) => [Buffer.of(value.length), Buffer.from(value)]))
}

function failure(errno: number): Buffer {
  return Buffer.concat([Buffer.of(0xff, errno, errno >> 8), Buffer.from('#HY000failed')])
}
