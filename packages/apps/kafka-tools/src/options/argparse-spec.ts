/** An argument of a tool that Apache Kafka parses with argparse4j. */
export interface ArgumentSpec {
  /** `-h`, `--help`; empty for a positional argument. */
  readonly flags?: readonly string[]
  /** Of a positional argument. */
  readonly name?: string
  /** The key of the value, if it is not the default of `valueKey`. */
  readonly dest?: string
  readonly help: string
  readonly required?: true
  readonly metavar?: string
  /** The number of values, by default one. */
  readonly count?: '?' | '*' | '+'
  readonly action?: 'storeTrue' | 'append' | 'help' | 'version'
  /** The default value, which help also prints. That of `storeTrue` is false. */
  readonly defaultText?: string
  readonly type?: 'Short' | 'Integer' | 'Long' | 'Double' | 'Float'
  readonly choices?: readonly string[]
  /** Place of its group in the parser's. */
  readonly group?: number
}

interface GroupSpec {
  readonly title?: string
  readonly description?: string
  /** Only one of the arguments is allowed. */
  readonly mutex?: true
  readonly required?: true
}

export interface ParserSpec {
  /** The name of the tool. Only the outermost parser has it. */
  readonly prog?: string
  readonly command?: string
  /** The description of this command in the outer parser's help. */
  readonly help?: string
  readonly description?: string
  /** Help shows defaults. */
  readonly defaultHelp?: true
  readonly arguments: readonly ArgumentSpec[]
  readonly groups?: readonly GroupSpec[]
  readonly commands?: {
    readonly title?: string
    readonly description?: string
    readonly metavar?: string
    readonly parsers: readonly ParserSpec[]
  }
}

/** argparse4j adds it to every parser and every command. */
export const helpArgument: ArgumentSpec = {
  flags: ['-h', '--help'],
  help: 'show this help message and exit',
  action: 'help',
}

export const isPositional = (argument: ArgumentSpec): boolean => argument.flags === undefined

/** The name in messages. */
export const textualName = (argument: ArgumentSpec): string =>
  argument.flags?.join('/') ?? argument.name ?? valueKey(argument)

export const takesValue = (argument: ArgumentSpec): boolean =>
  argument.action === undefined || argument.action === 'append'

/** As in argparse4j, `--release-version` has the key `release_version` by default. */
export function valueKey({ dest, name, flags }: ArgumentSpec): string {
  const long = flags?.find((flag) => flag.startsWith('--')) ?? ''
  return dest ?? name ?? long.slice(2).replaceAll('-', '_')
}
