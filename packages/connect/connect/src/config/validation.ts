import { invalidValue } from '@samsa/config/value'
import { messageOf } from '@samsa/stdx'
import { wholeMatch } from '@samsa/values/regex'
import type { PluginContext } from '../api/connector.ts'
import { parseSettings, withPrefix } from '../api/settings.ts'
import type { Properties, Settings } from '../api/settings.ts'
import type { SourceConnector } from '../api/source.ts'
import { ConnectError } from '../data/errors.ts'
import { VersionError } from '../plugins/catalog.ts'
import type { Installed, PluginCatalog } from '../plugins/catalog.ts'
import type { Connector } from '../plugins/plugin.ts'
import {
  connectorSettings,
  sinkSettings,
  sourceSettings,
  supervisionSettings,
} from './connector-settings.ts'
import { forbiddenFileKey } from './file-access.ts'
import { FILES_ADVICE } from './file-rules.ts'
import { reviewKeys } from './key-review.ts'
import { aliasesAt, checkChains, checkConverters } from './plugin-validation.ts'
import { ValidationReport } from './validation-report.ts'
import type { RawConfig, WorkerConfig } from './worker-config.ts'

interface Validator {
  readonly config: WorkerConfig
  readonly plugins: PluginCatalog
  readonly secrets: { list(raw: RawConfig): string[] }
  callPlugin<T>(properties: Properties, call: (context: PluginContext) => Promise<T>): Promise<T>
}

/** The keys that the worker adds to those of a connector. */
export function buildCommonSettings({ plugin, version }: Installed): Settings {
  if (plugin.kind !== 'source' && plugin.kind !== 'sink') return {}
  const common = plugin.kind === 'source' ? sourceSettings : sinkSettings
  return {
    ...common,
    'connector.plugin.version': {
      ...common['connector.plugin.version'],
      default: version,
      recommended: [version],
    },
  }
}

/**
 * Finds all errors of a connector's configuration, with Apache Connect's messages. Throws a
 * ConfigException if it names no known connector.
 */
export async function validateConnector(
  worker: Validator,
  raw: RawConfig,
): Promise<ValidationReport> {
  const { config, plugins } = worker
  const properties = config.replaceVariables(raw)
  const report = new ValidationReport(
    raw,
    properties,
    config.hasAuthentication ? worker.secrets.list(raw) : undefined,
  )
  const installed = resolveConnector(report, plugins)
  if (installed === undefined) return report
  const { plugin } = installed

  report.check(buildCommonSettings(installed))
  report.check(
    Object.fromEntries(Object.entries(supervisionSettings).filter(([key]) => key in properties)),
  )
  checkChains(report, plugins)
  for (const key of Object.keys(raw))
    if (raw[key] === null)
      report.fail(key, 'Null value can not be supplied as the configuration value.')
  // This replaces the error above, so the connector's own keys may be null, as in Kafka.
  report.check(plugin.settings)
  checkConverters(report, plugins, config)
  for (const finding of reviewKeys(plugins, properties)) {
    if (finding.level === 'accepted') report.accept(finding.key)
    else if (finding.level === 'warning') report.warn(finding.key, finding.message)
    else report.fail(finding.key, finding.message)
  }
  for (const prefix of ['producer.override.', 'consumer.override.', 'admin.override.'])
    for (const key of Object.keys(withPrefix(properties, prefix)))
      report.attempt(prefix + key, () => config.checkOverride(key))

  checkNumericOverrides(
    report,
    plugin.kind === 'sink' ? 'consumer.override.' : 'producer.override.',
  )

  if (plugin.kind === 'sink') {
    checkTopics(report)
    checkGroup(report, config.distributed?.['group.id'])
  } else checkExactlyOnce(report, plugin, config.isExactlyOnce)

  const fileKey = forbiddenFileKey(config.fileRules, properties)
  if (fileKey !== undefined) report.fail(fileKey, `${fileKey}: ${FILES_ADVICE}`)
  else if (plugin.validate !== undefined && report.isValid(...Object.keys(plugin.settings))) {
    const values = parseSettings(plugin.settings, properties)
    const problems = await worker.callPlugin(
      properties,
      async (context) => await plugin.validate?.(values, context),
    )
    for (const [key, message] of Object.entries(problems ?? {}))
      if (message !== undefined) report.fail(key, message)
  }
  return report
}

function resolveConnector(
  report: ValidationReport,
  plugins: PluginCatalog,
): Installed<Connector> | undefined {
  const name = report.raw['connector.class']
  try {
    // The name is used as it was given, so that an error cannot show the value of a variable.
    return plugins.findConnector({
      ...report.properties,
      ...(typeof name === 'string' && { 'connector.class': name }),
    })
  } catch (error) {
    if (!(error instanceof VersionError)) throw error
    report.check(connectorSettings)
    for (const key of ['connector.class', 'connector.plugin.version'])
      report.fail(key, error.message)
    return undefined
  }
}

/** As in Kafka, this error fails the whole request. */
function checkNumericOverrides({ properties, raw }: ValidationReport, prefix: string): void {
  for (const [key, value] of Object.entries(withPrefix(properties, prefix))) {
    if (
      /(^retries|\.(ms|bytes|size|records|memory))$/.test(key) &&
      !/^[+-]?\d+$/.test(value.trim())
    )
      throw new ConnectError(
        invalidValue(prefix + key, raw[prefix + key] ?? null, 'Not a number').message,
      )
  }
}

function checkTopics(report: ValidationReport): void {
  const topics = aliasesAt(report.properties, 'topics')
  const pattern = report.value('topics.regex') ?? ''
  const queue = report.value('errors.deadletterqueue.topic.name') ?? ''
  const isValidPattern = pattern !== '' && report.isValid('topics.regex')
  for (const key of ['topics', 'topics.regex']) {
    if (topics.length > 0 && pattern !== '')
      report.fail(key, 'topics and topics.regex are mutually exclusive options, but both are set.')
    if (topics.length === 0 && pattern === '')
      report.fail(key, 'Must configure one of topics or topics.regex')
  }
  if (queue === '') return
  const loops = (key: string, how: string, value: string): void =>
    report.fail(
      key,
      `The DLQ topic '${queue}' may not be ${how} topics ('${key}=${value}') consumed by the connector`,
    )
  if (topics.includes(queue)) loops('topics', 'included in the list of', `[${topics.join(', ')}]`)
  if (isValidPattern && wholeMatch(pattern).test(queue))
    loops('topics.regex', 'matched by the regex for the', pattern)
}

function checkGroup(report: ValidationReport, workerGroup: string | undefined): void {
  const key = 'consumer.override.group.id'
  const { name, [key]: group } = report.properties
  if ((group ?? `connect-${name}`) !== workerGroup) return
  const conflict = `conflicts with Connect worker group ${workerGroup}`
  if (group === undefined)
    report.fail('name', `Consumer group for sink connector named ${name} ${conflict}`)
  else report.fail(key, `Consumer group ${group} ${conflict}`)
}

function checkExactlyOnce(
  report: ValidationReport,
  plugin: SourceConnector,
  isEnabled: boolean,
): void {
  const requires = (
    key: string,
    hook: 'exactlyOnce' | 'definesTransactions',
    message: string,
  ): void => {
    try {
      if (plugin[hook]?.(parseSettings(plugin.settings, report.properties)) !== true)
        report.fail(key, message)
    } catch (error) {
      report.fail(key, `An unexpected error occurred during validation: ${messageOf(error)}`)
    }
  }
  if (report.value('exactly.once.support')?.toLowerCase() === 'required') {
    if (!isEnabled)
      report.fail(
        'exactly.once.support',
        'This worker does not have exactly-once source support enabled.',
      )
    requires(
      'exactly.once.support',
      'exactlyOnce',
      'The connector does not support exactly-once semantics with the provided configuration.',
    )
  }
  if (report.value('transaction.boundary')?.toLowerCase() === 'connector') {
    const message =
      'The connector does not support connector-defined transaction boundaries with the given configuration. ' +
      'Please reconfigure it to use a different transaction boundary definition.'
    requires('transaction.boundary', 'definesTransactions', message)
  }
}
