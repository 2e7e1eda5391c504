import type { RepeatPlan } from '@samsa/ports'
import { encodeRequestFrame } from '@samsa/protocol'
import type { Input, MessageSchema } from '@samsa/protocol'
import type { BrokerConnection } from '../broker-connection.ts'

/** What the heartbeat thread sends for a member. */
export type PreparedHeartbeats = Omit<RepeatPlan, 'delayMs' | 'durationMs'>

/** The other requests of the connection count from 0, and are few. */
const CORRELATION_ID = 0x7000_0000
/** After the length, the correlation id, the header's tags and the throttle time. */
const ERROR_CODE_AT = 13
/** After the error code, a message of null, and the length of the id. */
const MEMBER_ID_AT = ERROR_CODE_AT + 4

/** Encodes requests for the heartbeat thread, which knows no schemas. */
export class HeartbeatEncoder {
  readonly connection: BrokerConnection
  readonly #clientId: string

  constructor(connection: BrokerConnection, clientId: string) {
    this.connection = connection
    this.#clientId = clientId
  }

  /** Returns the whole frame, in the newest version that the broker supports. */
  encode<Request extends MessageSchema>(request: Request, body: Input<Request>): Uint8Array {
    const header = { correlationId: CORRELATION_ID, clientId: this.#clientId }
    const version = this.connection.versionFor(request) ?? 0
    return new Uint8Array(Buffer.concat(encodeRequestFrame(request, version, header, body)))
  }

  /**
   * For KIP-848 and KIP-1071, where any response may raise the member's epoch. Their responses
   * begin with the same fields.
   */
  withEpoch<Request extends MessageSchema>(
    request: Request,
    body: (memberEpoch: number) => Input<Request>,
    member: { memberId: string; epoch: number; isStatic: boolean; intervalMs: number },
  ): PreparedHeartbeats {
    const heartbeat = this.encode(request, body(member.epoch))
    const lastRequest = this.encode(request, body(member.isStatic ? -2 : -1))
    return {
      key: member.memberId,
      requests: [heartbeat],
      intervalMs: member.intervalMs,
      lastRequest,
      epochAt: {
        // The two requests differ first in the sign of the epoch.
        request: heartbeat.findIndex((byte, at) => byte !== lastRequest[at]),
        response: MEMBER_ID_AT + member.memberId.length,
        errorCode: ERROR_CODE_AT,
      },
    }
  }
}
