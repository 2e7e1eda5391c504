import { MONITOR_TOPIC } from '@samsa/stdx/inventory'
import { InvalidArgumentError } from 'commander'
import type { Command } from 'commander'
import { EVENT_KINDS } from '@samsa/health'
import type { Terminal } from '@samsa/terminal'
import { bootstrap, integerFrom, outputOption, parseTimeMs } from '../options.ts'

const UNITS_MS: Readonly<Record<string, number>> = {
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}

/** `samsa events`. */
export function events(root: Command, terminal: Terminal): void {
  const time = (text: string): number => {
    const [, count, unit = ''] = /^(\d{1,6})([smhd])$/.exec(text) ?? []
    const timeMs =
      count === undefined
        ? parseTimeMs(text)
        : terminal.clock.nowMs() - Number(count) * (UNITS_MS[unit] ?? 0)
    if (timeMs !== undefined) return Math.max(0, timeMs)
    throw new InvalidArgumentError(
      'Expected an age such as 30m, or a time such as 2026-12-24T18:00:00Z.',
    )
  }
  bootstrap(root.command('events'))
    .description(
      'show the timeline of elections, ISR changes, rebalances, configuration changes and alerts',
    )
    .option('--since <time>', 'an age such as 90s, 30m, 2h or 1d, or a time in ISO 8601', time)
    .option('--until <time>', 'leave out the events from this time on', time)
    .option('-k, --kind <kind,…>', `only these: ${EVENT_KINDS.join(', ')}`, kinds)
    .option('-t, --topic <name>', 'only the events of this topic')
    .option('-g, --group <id>', 'only the events of this group')
    .option('--broker <id>', 'only the events that involve this node', integerFrom(0, 2 ** 31 - 1))
    .option('-n, --limit <count>', 'the number of the newest events', integerFrom(1, 100_000), 200)
    .option('-f, --follow', 'keep printing new events')
    .option('--alerts-topic <name>', 'the state.topic of the lag monitor', MONITOR_TOPIC)
    .addOption(outputOption())
    .addHelpText(
      'after',
      '\nWith --output json each event is one line. Apache Kafka keeps no history: use --follow there.\n\nExample:\n  samsa events --since 1h --topic orders --kind election,isr',
    )
    .action(async (flags) => await (await import('./events.ts')).showEvents(terminal, flags))
}

function kinds(text: string, before: string[] = []): string[] {
  const given = text.split(',')
  if (given.every((name) => EVENT_KINDS.some((kind) => kind === name))) return [...before, ...given]
  throw new InvalidArgumentError(`Expected some of ${EVENT_KINDS.join(', ')}.`)
}
