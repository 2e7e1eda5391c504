import { ToolExit } from '@samsa/terminal'
import { withAccess } from '../cluster/access.ts'
import { isClientError, java } from '../cluster/kafka-error.ts'
import { helpArgument } from '../options/argparse-spec.ts'
import type { ArgumentSpec, ParserSpec } from '../options/argparse-spec.ts'
import { ArgumentError, parseArgumentsOrExit } from '../options/argparse.ts'
import { plainTool } from '../plain-tool.ts'
import { readPropertyFile } from '../text/property-file.ts'
import type { ToolIo } from '../tool-io.ts'

type Worker = ReadonlyMap<string, string>

const NAME = 'connect-internal-topics'
const workerConfig: ArgumentSpec = {
  flags: ['--worker-config'],
  help: 'Path to a Connect worker configuration file. This file must define the internal topic names and connection information for the Kafka cluster.',
}
const parser: ParserSpec = {
  prog: NAME,
  description:
    'Manage internal topics required by Kafka Connect clusters (config, status, and offset topics).',
  arguments: [helpArgument],
  commands: {
    title: 'subcommands',
    description:
      'Create internal topics required for Kafka Connect operation using the provided worker configuration.',
    parsers: [{ command: 'create', arguments: [helpArgument, workerConfig] }],
  },
}

/** The prefix of each topic's settings, and its default number of partitions. */
const PARTITIONS = { 'offset.storage.': 25, 'config.storage.': 1, 'status.storage.': 5 }
const REPLICATION_FACTOR = 3

/** A mistake in the worker's file. */
class SettingError extends Error {}

/**
 * `connect-internal-topics` (KIP-1209). Exit codes: 1 for the command line, 2 for the worker's
 * file, 3 for the cluster.
 */
export const internalTopics = plainTool(async (io, args) => {
  const path = parseArgumentsOrExit(io, parser, args).text('worker_config')
  if (path.trim() === '') {
    new ArgumentError('--worker-config must be specified and non-blank', parser, []).print(io)
    throw new ToolExit(1)
  }
  try {
    await create(io, readWorker(path))
  } catch (error) {
    if (!(error instanceof Error)) throw error
    io.err(
      error instanceof SettingError ? `${error.message}\n` : `Unexpected error: ${error.message}\n`,
    )
    throw new ToolExit(error instanceof SettingError ? 2 : 3)
  }
})

async function create(io: ToolIo, worker: Worker): Promise<void> {
  io.out('Parsed arguments and loaded worker properties\nSubcommand: create\n')
  const topics = Object.entries(PARTITIONS).map(([prefix, partitions]) => ({
    prefix,
    name: nameAt(worker, `${prefix}topic`),
    partitions:
      prefix === 'config.storage.'
        ? partitions
        : (numberAt(worker, `${prefix}partitions`, 'INT') ?? partitions),
    replicationFactor:
      numberAt(worker, `${prefix}replication.factor`, 'SHORT') ?? REPLICATION_FACTOR,
  }))
  io.out('Running create command for internal topics\nAdmin properties loaded for topic admin\n')
  await withAccess({ properties: worker }, async ({ admin }) => {
    for (const { prefix, ...topic } of topics) {
      const created = admin.createTopics([{ ...topic, configs: buildConfigs(io, worker, prefix) }])
      const outcome = (await java(created, 'createTopics')).get(topic.name)
      if (!(outcome instanceof Error)) io.out(`Created internal topic: ${topic.name}\n`)
      else if (isClientError(outcome, 'TOPIC_ALREADY_EXISTS'))
        io.out(`Internal topic already exists: ${topic.name}\n`)
      else throw outcome
    }
  })
  io.out('Command executed successfully\n')
}

function readWorker(path: string): Worker {
  try {
    return readPropertyFile(path)
  } catch {
    throw new SettingError(`Unable to read worker config at ${path}`)
  }
}

function nameAt(worker: Worker, key: string): string {
  const name = worker.get(key)?.trim()
  if (name === undefined)
    throw new SettingError(`Missing required configuration "${key}" which has no default value.`)
  if (name === '')
    throw new SettingError(
      `Must specify non-empty value for required internal topic config: '${key}'.`,
    )
  return name
}

function numberAt(worker: Worker, key: string, type: 'INT' | 'SHORT'): number | undefined {
  const text = worker.get(key)
  if (text === undefined) return undefined
  const isInRange =
    /^[+-]?\d+$/.test(text.trim()) && Math.abs(Number(text)) < 2 ** (type === 'INT' ? 31 : 15)
  if (isInRange) return Number(text)
  throw new SettingError(
    `Invalid value ${text} for configuration ${key}: Not a number of type ${type}`,
  )
}

/**
 * All other settings with the prefix are the topic's configuration. Prints those that a worker
 * cannot choose.
 */
function buildConfigs(io: ToolIo, worker: Worker, prefix: string): Record<string, string> {
  const own = new Map(
    [...worker]
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, value]) => [key.slice(prefix.length), value]),
  )
  const ignore = (key: string, reason: string): void => {
    if (own.has(key))
      io.out(`Ignoring '${prefix}${key}=${own.get(key)}' setting, since ${reason}\n`)
  }
  if (prefix === 'config.storage.') ignore('partitions', 'config topic partitions is always 1')
  ignore('cleanup.policy', 'compaction is always used')
  for (const key of ['topic', 'partitions', 'replication.factor']) own.delete(key)
  return Object.fromEntries(own.set('cleanup.policy', 'compact'))
}
