import type { Command } from 'commander'
import type { Terminal } from '@samsa/terminal'
import { serviceOptions } from '../options.ts'
import type { StandaloneOptions } from '../standalone/service-file.ts'

export function webConsole(root: Command, terminal: Terminal): void {
  serviceOptions(
    root.command('console'),
    'a properties file (docs/operate/console-server.md); if it does not exist, the page asks for a cluster',
  )
    .description('run the web console for any Kafka cluster, by default on 127.0.0.1:8080')
    .option('--setup <file>', 'ask for a cluster, try its addresses, and save it in this file')
    .addHelpText(
      'after',
      '\nExample:\n  samsa console --bootstrap-server kafka:9092 --override schema.registry.url=http://registry:8081 read.only=true',
    )
    .action(async ({ setup, ...options }: StandaloneOptions & { setup?: string }) => {
      if (setup === undefined)
        await (await import('./standalone-console.ts')).consoleCommand(terminal, options)
      else await (await import('./setup.ts')).setUpConsole(terminal, setup)
    })
}
