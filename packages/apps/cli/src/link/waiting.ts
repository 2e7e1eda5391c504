import { isRetriable, KafkaTimeoutError } from '@samsa/client'
import { LinkError } from '@samsa/link'
import type { Links, LinkView } from '@samsa/link'
import { sleep } from '@samsa/ports'
import { messageOf, present } from '@samsa/stdx'
import type { Terminal } from '@samsa/terminal'

const POLL_MS = 300

/** Prints what `obstacle` returns until that is undefined. Throws if it is nothing new for too long. */
export async function waitFor(
  terminal: Terminal,
  { timeout }: { readonly timeout: number },
  obstacle: () => Promise<string | undefined>,
): Promise<void> {
  const { clock, interrupted } = terminal
  const seen = new Set<string>()
  let [last, progressAtMs] = ['', clock.monotonicMs()]
  for (;;) {
    const startedMs = clock.monotonicMs()
    const reason = await obstacle().catch((error: unknown) => {
      if (!isRetriable(error) && !(error instanceof KafkaTimeoutError)) throw error
      return `the brokers: ${messageOf(error)}`
    })
    if (reason === undefined) return
    if (reason !== last) terminal.err(`Waiting for ${reason}\n`)
    if (!seen.has(reason)) progressAtMs = clock.monotonicMs()
    seen.add((last = reason))
    if (clock.monotonicMs() - progressAtMs >= timeout * 1000)
      throw new LinkError(`No progress for ${timeout} s, while waiting for ${reason}`)
    // The status of many partitions is work for the brokers.
    await sleep(clock, Math.max(POLL_MS, clock.monotonicMs() - startedMs), interrupted)
  }
}

/** Waits for a state of a link, and resolves to it. */
export async function follow(
  terminal: Terminal,
  links: Links,
  name: string,
  options: { readonly timeout: number },
  obstacle: (view: LinkView) => string | undefined,
): Promise<LinkView> {
  let view: LinkView | undefined
  await waitFor(terminal, options, async () => {
    view = (await links.list()).find((link) => link.name === name)
    return view === undefined ? 'the brokers to learn of the link' : obstacle(view)
  })
  return present(view, 'the wait has ended with a view')
}
