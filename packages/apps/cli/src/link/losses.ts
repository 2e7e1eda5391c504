import type { LinkLoss } from '@samsa/config'
import { CommandError } from '@samsa/terminal'

const MAX_LINES = 50

/** An indented line for each loss. */
export function lossLines(losses: readonly LinkLoss[]): string {
  const lines = losses.slice(0, MAX_LINES).map(({ text }) => `  ! ${text}\n`)
  const more = losses.length - MAX_LINES
  if (more > 0) lines.push(`  and ${more} more, which samsa link status -o json lists\n`)
  return lines.join('')
}

/** Throws if there is a loss. `advice` says how to go on. */
export function refuseLosses(losses: readonly LinkLoss[], advice: string): void {
  if (losses.length > 0)
    throw new CommandError(`The cutover would leave this behind:\n${lossLines(losses)}${advice}`)
}
