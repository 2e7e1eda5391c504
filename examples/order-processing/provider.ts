// The client of the payment provider. It sorts what can happen into three kinds: a result, an error
// that may pass, and one that will not.
import { NotRetriableError } from '@samsa/listeners'

const { PROVIDER_URL = 'http://localhost:4000' } = process.env

export class ProviderUnavailableError extends Error {
  override name = 'ProviderUnavailableError'
}

export async function charge(
  orderId: string,
  card: string,
  cents: number,
): Promise<'paid' | 'declined'> {
  const response = await fetch(`${PROVIDER_URL}/charges`, {
    method: 'POST',
    // After a timeout or a crash it is unknown whether the card was charged. With this key, the
    // provider charges it only once.
    headers: { 'idempotency-key': orderId, 'content-type': 'application/json' },
    body: JSON.stringify({ card, cents }),
    signal: AbortSignal.timeout(10_000),
  }).catch((cause: unknown) => {
    throw new ProviderUnavailableError('The provider did not respond', { cause })
  })
  await response.body?.cancel()

  if (response.ok) return 'paid'
  if (response.status === 402) return 'declined'
  const message = `The provider responded with ${response.status}`
  // 409 means that an earlier call with this key is still at work, and may yet charge the card.
  throw [408, 409, 429].includes(response.status) || response.status >= 500
    ? new ProviderUnavailableError(message)
    : new NotRetriableError(message)
}
