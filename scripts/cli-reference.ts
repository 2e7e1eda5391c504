// node scripts/cli-reference.ts [--check]: writes the reference of `samsa` from the commands
// themselves. --check fails if the page is outdated.
import { readFileSync, writeFileSync } from 'node:fs'

import { processTerminal } from '@samsa/terminal'

import { leaves, pathOf } from '../packages/apps/cli/src/command-tree.ts'
import { FORMER_SPELLINGS } from '../packages/apps/cli/src/former-spellings.ts'
import { CONNECTION } from '../packages/apps/cli/src/options.ts'
import { examplesOf, program, SHORTCUTS } from '../packages/apps/cli/src/program.ts'
import { root } from './command.ts'

const PATH = 'docs/reference/cli.md'

const INTRODUCTION = `# The command line

Each command of \`samsa\` is a noun and a verb, such as \`samsa topics create\`. The everyday commands
have shortcuts. \`--help\` shows for each command what this page shows, which
\`node scripts/cli-reference.ts\` writes. [Kafka's own tools](tools.md) are there too.`

const CONVENTIONS = `## Conventions

A flag has one meaning in all commands that have it.

| for | flags |
|---|---|
| the cluster | \`-b\`, \`--bootstrap-server\` or \`SAMSA_BOOTSTRAP_SERVERS\`; by default \`bootstrap.servers\` in the client file, or 127.0.0.1:9092 |
| TLS and credentials | \`--command-config\` or \`SAMSA_COMMAND_CONFIG\` names a client file with Kafka's settings |
| the schema registry | \`-r\`, \`--registry\` or \`SCHEMA_REGISTRY_URL\`; by default \`schema.registry.url\` in the client file, or 127.0.0.1:8081 |
| Connect | \`CONNECT_URL\`, or \`-u\`, \`--url\` in \`samsa connect\` and \`--connect\` elsewhere; by default \`connect.url\` in the client file, or 127.0.0.1:8083 |
| streaming SQL | \`-u\`, \`--url\` or \`SAMSA_SQL_URL\`; by default \`sql.url\` in the client file, or the server on this machine |
| the settings of a server | \`-c\`, \`--config\` names its file, and \`--override\` sets single keys |
| scripts | with \`--json\`, standard output has only JSON: one document, or one a line for records, rows, events and logs |
| durations | \`500ms\`, \`30s\`, \`5m\`, \`2h\` or \`1d\`; a number alone is seconds. A command gives up after \`--timeout\`, and waits at most \`--max-wait\` for a condition |
| trying first | \`--dry-run\` and the verb \`plan\` change nothing. A command with \`--execute\` changes nothing without it. Only \`samsa console setup\` asks questions |

Results go to standard output, progress and errors to standard error. Servers, \`samsa storage\`
and the commands that print code have no \`--json\`.

| exit code | meaning |
|---|---|
| 0 | success |
| 1 | failure, or a check that has failed; standard error has the reason and, where possible, the next step |
| 2 | invalid command line; from \`samsa connect verify\` also an unknown result |
| 3 | the command has run and found something: a difference, a loss, or a problem that its description names |
| 130, 143 | ended by Ctrl-C or SIGTERM |

### The client file of produce and consume

Besides the settings of the connection, \`produce\` takes \`max.request.size\` from the client file.
Raise it for records of more than 1 MiB. \`consume\` takes
\`isolation.level\`, and with \`--group\` also \`auto.offset.reset\`. Flags have priority.

### Tombstones and the last records

A tombstone is a record whose value is null, which is not the same as an empty one. \`--json\` shows
the difference, and so does \`--null-marker\`, with which \`produce\` reads what \`consume\` has printed:

\`\`\`sh
echo ada | samsa produce users --tombstones
samsa consume users --last 100 --format key-value --null-marker NULL > users.tsv
samsa produce users-copy --key-separator "$(printf '\\t')" --null-marker NULL < users.tsv
\`\`\`

\`--last 100\` prints 100 records of all partitions together, or all if there are fewer. It counts
records, not offsets: what compaction has removed and the markers of transactions do not count, and
with \`--read-committed\` neither do aborted records. Each partition keeps its order, and timestamps
decide between partitions. The command holds these records in memory.

### Completion

Put one of these lines into \`~/.bashrc\`, \`~/.zshrc\` (after \`compinit\`) or \`config.fish\`:

\`\`\`sh
source <(samsa completion bash)
source <(samsa completion zsh)
samsa completion fish | source
\`\`\`

Tab then completes nouns, verbs, flags and their choices, also of Kafka's tools. It asks the cluster
for the names of topics and groups, for at most a second (\`SAMSA_COMPLETION_TIMEOUT=3s\` gives it
longer). \`samsa\` must be on the \`PATH\`.`

const FORMER = `## Former spellings

The spellings of version 0.1 keep working, without a warning. So does an option before the verb of
\`topics\`, \`groups\` and \`transactions\`. A former flag stands for the new one in the commands that
have only the new one. Name a topic that is called like a verb of \`samsa backup\` after the verb.`

const samsa = program(processTerminal(), () => {})
type Command = typeof samsa

const code = (text: string): string => `\`${text.replaceAll('|', '\\|')}\``
const link = (name: string): string => `[${code(name)}](#samsa-${name.replaceAll(' ', '-')})`
/** Markdown would make one dash of the two of a flag, and read `*` and `<` itself. */
const prose = (text: string): string =>
  text
    .split(/((?<![\w-])--[a-z][\w-]*|\b(?:https?|s3):\/\/[^\s,;)]*)/)
    .map((part, at) => (at % 2 === 1 ? code(part) : part.replaceAll(/[*<|_{[]/g, '\\$&')))
    .join('')
    .replaceAll(/docs\/([\w/-]+\.md)/g, '[$1](../$1)')
const sentence = (text: string): string => `${prose(text.replace(/^./, (c) => c.toUpperCase()))}.`

function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [headings, ...rows].map((cells) => `| ${cells.join(' | ')} |`)
  return lines.toSpliced(1, 0, `${'|---'.repeat(headings.length)}|`).join('\n')
}

function overview(): string[] {
  const longForm = (name: string): string | undefined =>
    Object.keys(SHORTCUTS).find((path) => SHORTCUTS[path] === name)
  return [...Map.groupBy(samsa.commands, (command) => command.helpGroup())].map(([group, all]) =>
    table(
      [group.slice(0, -1), ''],
      all.map((command) => {
        const long = longForm(command.name())
        return long === undefined
          ? [link(command.name()), command.summary()]
          : [code(command.name()), `${command.summary()}; short for ${link(long)}`]
      }),
    ),
  )
}

/** What the command itself adds to its help. */
function notes(command: Command): string[] {
  let text = ''
  const write = (part: string): void => void (text += part)
  ;(command as unknown as NodeJS.EventEmitter).emit('afterHelp', { command, write })
  if (text === '') return []
  return [text.includes('\n  ') ? `\`\`\`\n${text.trim()}\n\`\`\`` : prose(text.trim())]
}

function section(command: Command): string[] {
  const help = command.createHelp()
  const options = command.options.filter(({ hidden }) => !hidden)
  const isCommon = ({ helpGroupHeading, long }: (typeof options)[number]): boolean =>
    helpGroupHeading === CONNECTION || long === '--json'
  const rows = [
    ...command.registeredArguments
      .filter(({ description }) => description !== '')
      .map((argument) => [code(argument.name()), prose(help.argumentDescription(argument))]),
    ...options
      .filter((option) => !isCommon(option))
      .map((option) => [
        code(option.flags),
        `${option.mandatory ? 'Required: ' : ''}${prose(help.optionDescription(option))}`,
      ]),
  ]
  const common = options.filter(isCommon).map(({ long = '' }) => code(long))
  const level = command.parent === samsa ? '##' : '###'
  return [
    `${level} samsa ${pathOf(command)}`,
    `${code(help.commandUsage(command))}: ${prose(command.description())}.`,
    ...(rows.length > 0 ? [table(['argument or flag', 'meaning'], rows)] : []),
    ...(common.length > 0 ? [`[As everywhere](#conventions): ${common.join(', ')}.`] : []),
    ...notes(command),
    `\`\`\`sh\n${examplesOf(samsa, command).join('\n')}\n\`\`\``,
  ]
}

function nounSections(noun: Command): string[] {
  if (noun.commands.length === 0)
    return Object.values(SHORTCUTS).includes(noun.name()) ? [] : section(noun)
  return [`## samsa ${noun.name()}`, sentence(noun.summary()), ...leaves(noun).flatMap(section)]
}

const spelling = (text: string): string =>
  text === '' ? 'the default' : code(/^[a-z]/.test(text) ? `samsa ${text}` : text)
const former = FORMER_SPELLINGS.map((row) => row.map(spelling))
const parts = [
  INTRODUCTION,
  ...overview(),
  CONVENTIONS,
  ...samsa.commands.flatMap(nounSections),
  FORMER,
  table(['formerly', 'now'], former),
]
const text = `${parts.join('\n\n')}\n`
if (!process.argv.includes('--check')) writeFileSync(root + PATH, text)
else if (readFileSync(root + PATH, 'utf8') !== text) {
  console.error(`${PATH} is not what the sources say: run node scripts/cli-reference.ts`)
  process.exitCode = 1
}
