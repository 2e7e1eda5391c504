import { rejectWith } from '@samsa/http'
import { RESPONSE_TIMEOUT_MS } from '@samsa/operations'
import { isLoopback, messageOf } from '@samsa/stdx'
import type { Output } from '../api/api.ts'
import { passedOn } from '../server/failure.ts'
import type { Call } from './operation.ts'

const MAX_SAMPLES = 2000

/** The samples of a Prometheus endpoint whose lines match. */
export async function scrape(
  { site, clients }: Call,
  url: string,
  matches: (line: string) => boolean,
): Promise<Output<'metrics'>> {
  const { host: source, hostname } = new URL(url)
  // A secured node asks for credentials. Other exporters must not get them unencrypted.
  const { web } = url.startsWith('https:') || isLoopback(hostname) ? clients : site
  const { status, body } = await web
    .request({
      url,
      headers: {},
      // The console also reaches the brokers directly.
      proxy: false,
      timeoutMs: RESPONSE_TIMEOUT_MS,
      maxResponseBytes: 64 * 1024 * 1024,
    })
    .catch((error: unknown) => rejectWith(503, `${source} does not respond: ${messageOf(error)}`))
  if (status !== 200) rejectWith(passedOn(status), `${source} has responded with status ${status}`)
  return body
    .matchAll(/^([\w:]+)(?:\{(.*)\})? (-?\d\S*)/gm)
    .filter(([line]) => matches(line))
    .take(MAX_SAMPLES)
    .map(([, metric = '', labels = '', value]) => ({
      source,
      name: metric,
      labels,
      value: Number(value),
    }))
    .toArray()
}
