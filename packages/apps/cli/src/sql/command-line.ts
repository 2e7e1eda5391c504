import { Option } from 'commander'
import type { Command } from 'commander'
import type { Terminal } from '@samsa/terminal'
import { bootstrap, integer, integerFrom } from '../options.ts'
import type { SqlOptions } from './sql.ts'

export function sql(root: Command, terminal: Terminal, exit: (code: number) => void): void {
  bootstrap(root.command('sql'))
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
