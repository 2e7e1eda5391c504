import { ConnectClient, ConnectRestError } from '@samsa/connect-client'
import { HttpError, rejectWith } from '@samsa/http'
import { SqlError } from '@samsa/streaming-sql'
import type { User } from './access/users.ts'
import type { Environment } from './context.ts'

/** Calls Connect's REST API as `user`. Rejects with an HttpError or a SqlError. */
export async function askConnect<T>(
  { context, user }: { readonly context: Environment; readonly user: Pick<User, 'clients'> },
  call: (connect: ConnectClient) => Promise<T>,
  timeoutMs = 60_000,
): Promise<T> {
  const { connectUrl } = context.settings
  if (connectUrl === undefined)
    throw new SqlError('The server has no Kafka Connect.', { suggestion: 'Set connect.url.' })
  const isAnonymous = user.clients.identity.authorization(connectUrl) === undefined
  const isChecked = context.host.authenticate !== undefined
  if (isChecked && isAnonymous && connectUrl.startsWith('https:'))
    rejectWith(403, 'Your certificate cannot be passed on. Send the request to Connect yourself')
  const world = { ...context.world, web: user.clients.web }
  try {
    return await call(new ConnectClient({ url: new URL(connectUrl), world, timeoutMs }))
  } catch (error) {
    if (!(error instanceof ConnectRestError)) throw error
    // With 401 a client would take its credentials for this server to be wrong.
    const status = error.status === 401 ? 403 : error.status || 503
    throw new HttpError(status, `Kafka Connect: ${error.message}`)
  }
}
