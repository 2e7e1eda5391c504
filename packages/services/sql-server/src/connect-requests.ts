import { HttpError, rejectWith } from '@samsa/http'
import { messageOf, unlessThrown } from '@samsa/stdx'
import { SqlError } from '@samsa/streaming-sql'
import type { User } from './access/users.ts'
import type { Environment } from './context.ts'

/** Calls Connect's REST API as `user`. Rejects with an HttpError or a SqlError. */
export async function askConnect<T>(
  { context, user }: { readonly context: Environment; readonly user: Pick<User, 'clients'> },
  method: 'GET' | 'POST' | 'DELETE',
  path: string,
  { body, timeoutMs = 60_000 }: { body?: object; timeoutMs?: number } = {},
): Promise<T> {
  const { connectUrl } = context.settings
  if (connectUrl === undefined)
    throw new SqlError('The server has no Kafka Connect.', { suggestion: 'Set connect.url.' })
  const isAnonymous = user.clients.identity.authorization(connectUrl) === undefined
  const isChecked = context.host.authenticate !== undefined
  if (isChecked && isAnonymous && connectUrl.startsWith('https:'))
    rejectWith(403, 'Your certificate cannot be passed on. Send the request to Connect yourself')
  const response = await user.clients.web
    .request({
      url: connectUrl.replace(/\/$/, '') + path,
      method,
      headers: { 'content-type': 'application/json', accept: 'application/json' },
      body: body && JSON.stringify(body),
      timeoutMs,
      maxResponseBytes: 16 * 1024 * 1024,
    })
    .catch((cause: unknown) => {
      throw new HttpError(503, `Kafka Connect does not respond: ${messageOf(cause)}`, { cause })
    })
  const json = unlessThrown(() => JSON.parse(response.body))
  if (response.status < 300) return json
  // With 401 a client would take its credentials for this server to be wrong.
  const status = response.status === 401 ? 403 : response.status
  throw new HttpError(status, `Kafka Connect: ${json?.message ?? `status ${response.status}`}`)
}
