import { CANARY_TOPIC } from '@samsa/stdx/inventory'
import type { Command } from 'commander'
import type { Terminal } from '@samsa/terminal'
import { bootstrap, integerFrom, outputOption } from '../options.ts'
import type { CanaryOptions } from './canary.ts'

export function canary(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  bootstrap(root.command('canary'))
    .description(
      'write a record through every broker, read it back and commit its offset; the exit code is 1 if a step fails',
    )
    .option(
      '--topic <name>',
      'the topic of the records, which is created, and the group of the offsets',
      CANARY_TOPIC,
    )
    .option('--timeout <seconds>', 'the time for one step', integerFrom(1), 10)
    .option(
      '--listen <[host:]port>',
      'check continuously, and serve /metrics and /health at this address',
    )
    .option(
      '--interval <seconds>',
      'the pause between two checks with --listen',
      integerFrom(1),
      10,
    )
    .addOption(outputOption())
    .action(async (options: CanaryOptions) =>
      exit(await (await import('./canary.ts')).canaryCommand(terminal, options)),
    )
}
