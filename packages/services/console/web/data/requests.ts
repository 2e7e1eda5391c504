import { basePath, clusterQuery } from './address.ts'
import type { Api, Failure, Input, Output } from './api.ts'

/** The input of an operation. Optional fields may be undefined, since JSON leaves them out. */
export type Sent<Name extends keyof Api> = Loose<Input<Name>>
type Loose<Fields> = {
  [Key in keyof Fields]: Fields[Key] | (undefined extends Fields[Key] ? undefined : never)
}
type Streaming = {
  [Name in keyof Api]: Output<Name> extends AsyncIterable<unknown> ? Name : never
}[keyof Api]
type EventOf<Name extends keyof Api> =
  Output<Name> extends AsyncIterable<infer Event> ? Event : never

/** The server has no session for this browser. */
export class LoginNeeded extends Error {}

/** Runs an operation. Rejects with an error whose message is meant for the user. */
export async function call<Name extends keyof Api>(
  name: Name,
  input: Sent<Name>,
): Promise<Output<Name>> {
  return (await post(name, input, null)).json()
}

/** Runs an operation that reports events. `signal` also stops the work on the server. */
export async function* stream<Name extends Streaming>(
  name: Name,
  input: Sent<Name>,
  signal: AbortSignal,
): AsyncGenerator<EventOf<Name>> {
  const { body } = await post(name, input, signal)
  if (body === null) return
  const reader = body.pipeThrough(new TextDecoderStream()).getReader()
  const read = () => reader.read().catch(failWithoutResponse)
  let rest = ''
  for (let chunk = await read(); !chunk.done; chunk = await read()) {
    const lines = (rest + chunk.value).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines.filter(Boolean)) {
      signal.throwIfAborted()
      const event = JSON.parse(line)
      if (event.type === 'error') throw new Error(event.message)
      yield event
    }
  }
}

function failWithoutResponse(cause: unknown): never {
  throw new Error("The console's server does not respond. Check that it is running.", { cause })
}

async function post(name: string, input: unknown, signal: AbortSignal | null): Promise<Response> {
  const request = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(input),
    signal,
  }
  const response = await fetch(`${basePath}/api/${name}${clusterQuery}`, request).catch(
    failWithoutResponse,
  )
  if (response.ok) return response
  const { message }: Failure = await response
    .json()
    .catch(() => ({ message: `The server responded with status ${response.status}.` }))
  throw response.status === 401 ? new LoginNeeded(message) : new Error(message)
}
