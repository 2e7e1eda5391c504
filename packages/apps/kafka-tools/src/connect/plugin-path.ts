import { existsSync } from 'node:fs'
import { helpArgument } from '../options/argparse-spec.ts'
import type { ArgumentSpec, ParserSpec } from '../options/argparse-spec.ts'
import { ArgumentError, parseArgumentsOrExit } from '../options/argparse.ts'
import { readPropertyFile } from '../text/property-file.ts'
import type { Tool, ToolIo } from '../tool-io.ts'

const NAME = 'connect-plugin-path'
const COLUMNS = [
  'pluginName',
  'firstAlias',
  'secondAlias',
  'pluginVersion',
  'pluginType',
  'isLoadable',
  'hasManifest',
  'pluginLocation',
]

const places: readonly ArgumentSpec[] = [
  helpArgument,
  {
    flags: ['--plugin-location'],
    action: 'append',
    help: 'A package or a file with plugins',
  },
  {
    flags: ['--plugin-path'],
    action: 'append',
    help: 'Folders with such locations, separated by commas',
  },
  {
    flags: ['--worker-config'],
    action: 'append',
    help: 'A file with the plugin.path of a worker',
  },
]
const withoutEffect = ['--dry-run', '--keep-not-found'].map((flag): ArgumentSpec => ({
  flags: [flag],
  action: 'storeTrue',
  help: 'No effect',
}))
const parser: ParserSpec = {
  prog: NAME,
  description: 'Manage plugins on the Connect plugin.path',
  arguments: [helpArgument],
  commands: {
    parsers: [
      { command: 'list', help: 'Load the plugins and list them', arguments: places },
      {
        command: 'sync-manifests',
        help: 'Changes nothing: the exports of a package are its manifest',
        arguments: [...places, ...withoutEffect],
      },
    ],
  },
}

/** `connect-plugin-path` (KIP-898). Exit codes: 1 for the command line, 2 for a missing file. */
export const pluginPath: Tool = async (io, args) => {
  const parsed = parseArgumentsOrExit(io, parser, args)
  const [locations = [], lists = [], workers = []] = [
    'plugin_location',
    'plugin_path',
    'worker_config',
  ].map((dest) => parsed.values(dest))
  if (locations.length + lists.length + workers.length === 0) {
    new ArgumentError(
      'Must specify at least one --plugin-location, --plugin-path, or --worker-config',
      parser,
      [],
    ).print(io)
    return 1
  }
  const ofWorkers = workers
    .filter((path) => existsSync(path))
    .flatMap((path) => readPropertyFile(path).get('plugin.path') ?? [])
  const paths = [
    ...locations,
    ...[...lists, ...ofWorkers].flatMap((text) => text.trim().split(/\s*,\s*/)),
  ]
  const missing = [...workers, ...paths].find((path) => !existsSync(path))
  if (missing !== undefined) {
    io.err(`Specified location ${missing} does not exist\n`)
    return 2
  }
  if (parsed.commands[0] === 'list') await list(io, paths)
  else io.out('No changes required.\n')
  return 0
}

async function list(io: ToolIo, paths: readonly string[]): Promise<void> {
  const { locationsAt, loadLocation, shortNames } = await (
    await import('@samsa/connect')
  ).loadWorkerTools()
  const rows: (string | boolean)[][] = []
  for (const location of paths.flatMap(locationsAt)) {
    try {
      for (const { plugin, version } of await loadLocation(location)) {
        const [first = '', second = 'N/A'] = shortNames(plugin)
        rows.push([
          plugin.className,
          first,
          second,
          version,
          plugin.kind,
          true,
          true,
          location.path,
        ])
      }
    } catch (error) {
      io.err(`${location.path} cannot be loaded: ${String(error)}\n`)
      rows.push(['N/A', 'N/A', 'N/A', location.version, 'N/A', false, true, location.path])
    }
  }
  const loadable = rows.filter((row) => !row.includes(false)).length
  io.out([COLUMNS, ...rows].map((row) => `${row.join('\t')}\n`).join(''))
  io.out(
    `\nTotal plugins:      \t${rows.length}\nLoadable plugins:   \t${loadable}\nCompatible plugins: \t${loadable}\n`,
  )
}
