import type { Reply } from '@samsa/http'
import type { JavaRequest } from '@samsa/java-bridge'
import type { WorkerContext } from '../worker/worker-context.ts'

/** Sends a request to the Java worker behind the Samsa worker at `host`, as `host:port`. */
export function relay(
  { peers, url }: WorkerContext,
  host: string,
  request: JavaRequest,
): Promise<Reply> {
  const body = JSON.stringify(request)
  return peers.send(`${new URL(url).protocol}//${host}`, {
    method: 'POST',
    path: '/java/requests',
    body,
    headers: peers.signatureHeaders(body),
  })
}
