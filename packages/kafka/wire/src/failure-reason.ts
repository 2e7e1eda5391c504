import { messageOf } from '@samsa/stdx'
import { RpcError } from './rpc-client.ts'

/** Explanations of the error codes of the operating system. */
const byCode: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nothing listens there (ECONNREFUSED)',
  ENOTFOUND: 'the host name does not exist (ENOTFOUND)',
  EHOSTUNREACH: 'there is no route to the host (EHOSTUNREACH)',
  ENETUNREACH: 'there is no route to the network (ENETUNREACH)',
  ETIMEDOUT: 'the host does not respond (ETIMEDOUT)',
  ECONNRESET: 'it reset the connection (ECONNRESET)',
}

/** Why a connection has failed, in words for an operator. */
export function reasonOfFailure(error: unknown): string {
  const code = error instanceof RpcError ? error.code : undefined
  if (code === 'EAI_AGAIN')
    return `the host name could not be resolved (EAI_AGAIN): ${messageOf(error)}`
  return byCode[code ?? ''] ?? messageOf(error)
}
