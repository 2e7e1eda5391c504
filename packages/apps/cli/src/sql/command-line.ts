import { Option } from 'commander'
import type { Command } from 'commander'
import type { Terminal } from '@samsa/terminal'
import { bootstrap, collect, integer, integerFrom } from '../options.ts'
import type { StandaloneOptions } from '../standalone/service-file.ts'
import type { SqlOptions } from './sql.ts'

export function sql(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  const command = root.command('sql').enablePositionalOptions()
  start(command, terminal)
  bootstrap(command)
    .description(
      'query topics and Iceberg tables with SQL, for example samsa sql "select count(*) from orders" (docs/develop/analytics.md)',
    )
    .argument('<query>', "a SELECT in DuckDB's dialect; - reads it from standard input")
    .addOption(
      new Option('--output <form>', 'the output format; json is one object a line')
        .choices(['table', 'json', 'csv'])
        .default('table'),
    )
    .option('-f, --follow', 'continue with new records until Ctrl-C')
    .option(
      '--interval-ms <ms>',
      'with --follow, the time between two reads of the topics',
      integerFrom(10),
      500,
    )
    .addOption(
      new Option('--from <position>', 'with --follow, where the topics begin')
        .choices(['earliest', 'latest'])
        .default('earliest'),
    )
    .addOption(
      new Option(
        '-r, --registry <url>',
        'the schema registry; by default that in the client file, or on this machine',
      ).env('SCHEMA_REGISTRY_URL'),
    )
    .addOption(
      new Option(
        '--iceberg <catalog>',
        'a warehouse (a folder or s3://…), the URL of a REST catalog, or a file with catalog properties',
      ).env('SAMSA_ICEBERG'),
    )
    .option('--read-uncommitted', 'include the records of open and aborted transactions')
    .option(
      '--sample <records>',
      'infer the columns of a topic from this many records',
      integerFrom(1),
      2000,
    )
    .option('--lenient', 'a value that cannot be read is NULL, and does not end the query')
    .option('--ignore-rules', 'use schemas with rules (encryption, CEL), which are not executed')
    .option(
      '--lateness <seconds>',
      'stop reading a partition this long after an upper limit on _timestamp',
      integer,
    )
    .option(
      '--memory <MiB>',
      "DuckDB's memory; beyond that it uses temporary files",
      integerFrom(32),
      1024,
    )
    .option('--stats', 'report how much was read')
    .action(async (query: string, options: SqlOptions) =>
      exit(await (await import('./sql.ts')).sqlCommand(terminal, query, options)),
    )
}

function start(parent: Command, terminal: Terminal): void {
  bootstrap(parent.command('start'))
    .description(
      'run a server for any Kafka cluster, by default on 127.0.0.1:8088; servers with one service.id share the queries',
    )
    .option('-p, --port <port>', 'the port; 0 selects a free one', integerFrom(0, 65_535))
    .option('-c, --config <file>', 'a properties file')
    .option(
      '--override <key=value...>',
      'set a configuration key; this overrides the file',
      collect,
      [],
    )
    .action(
      async (options: StandaloneOptions) =>
        await (await import('./standalone-sql.ts')).startCommand(terminal, options),
    )
}
