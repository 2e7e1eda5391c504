import { InvalidArgumentError, Option } from 'commander'
import type { Command } from 'commander'

export const DEFAULT_BOOTSTRAP = '127.0.0.1:9092'

export function outputOption(): Option {
  return new Option('--output <form>', 'the output format').choices(['table', 'json']).default('table')
}

/** Adds the options of `ConnectionOptions`. */
export function bootstrap(command: Command): Command {
  return command
    .addOption(
      new Option(
        '-b, --bootstrap-server <host:port,…>',
        `the address of the cluster; by default that in the client file, or ${DEFAULT_BOOTSTRAP}`,
      ).env('SAMSA_BOOTSTRAP_SERVERS'),
    )
    .addOption(
      new Option('--command-config <file>', "a client file with Kafka's settings, such as TLS and the login").env('SAMSA_COMMAND_CONFIG'),
    )
}

export function dirOption(): Option {
  return new Option('-d, --dir <folder>', 'the folder of a local cluster (default: samsa-cluster)')
}

export function timeoutOption(): Option {
  return new Option('--timeout <seconds>', 'give up when a wait makes no progress for this time').argParser(integer).default(300)
}

export function collect(text: string, before: string[] = []): string[] {
  return [...before, text]
}

export function integer(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError('Expected a whole number.')
  return Number(text)
}

export function integerFrom(lowest: number, highest = Infinity): (text: string) => number {
  return (text) => {
    const value = integer(text)
    if (value >= lowest && value <= highest) return value
    throw new InvalidArgumentError(highest === Infinity ? `Expected at least ${lowest}.` : `Expected ${lowest} to ${highest}.`)
  }
}
