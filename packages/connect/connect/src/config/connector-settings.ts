// The keys that every connector has. Groups, orders, widths and labels are those of Apache Connect,
// because forms depend on them.
import { invalidValue, shown } from '@samsa/config/value'
import type { Validator } from '@samsa/config/value'
import { setting } from '../api/settings.ts'
import type { SettingOptions } from '../api/settings.ts'
import { valid } from '../api/valid.ts'
import { deadLetterSettings, errorSettings } from '../pipeline/error-settings.ts'
import { validRegex } from '../text/regex.ts'

type Option<K extends keyof SettingOptions> = NonNullable<SettingOptions[K]>

const inGroup =
  (group: string) =>
  (
    order: number,
    displayName: string,
    importance: Option<'importance'>,
    width: Option<'width'>,
  ) => ({
    group,
    order,
    displayName,
    importance,
    width,
  })
const common = inGroup('Common')
const exactlyOnce = inGroup('Exactly Once Support')

const validName = valid.that('non-empty string without control characters', (name) => {
  const codes = Array.from(name.matchAll(/\p{Cc}/gu), ([character]) => character.charCodeAt(0))
  if (codes.length > 0)
    return `String may not contain control sequences but had the following ASCII chars: ${codes.join(', ')}`
  return name === '' ? 'String may not be empty' : undefined
})

const uniqueAliases: Validator = {
  text: 'unique aliases',
  check(name, parsed) {
    if (!Array.isArray(parsed.value)) throw invalidValue(name, null, 'entry must be non null')
    if (new Set(parsed.value).size < parsed.value.length)
      throw invalidValue(name, shown(parsed), 'Duplicate alias provided.')
  },
}

const converter = (part: string, order: number) =>
  setting.className({
    ...common(order, `${part} converter class`, 'LOW', 'SHORT'),
    default: null,
    doc: `Converts ${part.toLowerCase()}s from and to bytes. By default the worker's converter.`,
  })
const converterVersion = (part: string, order: number) =>
  setting.string({
    ...common(order, `${part} converter version`, 'LOW', 'SHORT'),
    default: null,
    doc: 'The version of that converter, or a range.',
  })

export const connectorSettings = {
  name: setting.string({
    ...common(1, 'Connector name', 'HIGH', 'MEDIUM'),
    valid: validName,
    doc: 'Unique in the cluster.',
  }),
  'connector.class': setting.string({
    ...common(2, 'Connector class', 'HIGH', 'LONG'),
    doc: 'The full or short name of the plugin.',
  }),
  'connector.plugin.version': setting.string({
    ...common(3, 'Connector version', 'MEDIUM', 'MEDIUM'),
    default: null,
    doc: 'The version of the plugin, or a range such as [1.2,2).',
  }),
  'tasks.max': setting.int({
    ...common(4, 'Tasks max', 'HIGH', 'SHORT'),
    default: 1,
    valid: valid.atLeast(1),
    doc: 'The largest number of tasks.',
  }),
  'tasks.max.enforce': setting.boolean({
    ...common(5, 'Enforce tasks max', 'LOW', 'SHORT'),
    default: true,
    doc: 'Whether a connector that asks for more tasks fails.',
  }),
  'key.converter': converter('Key', 6),
  'key.converter.plugin.version': converterVersion('Key', 7),
  'value.converter': converter('Value', 8),
  'value.converter.plugin.version': converterVersion('Value', 9),
  'header.converter': converter('Header', 10),
  'header.converter.plugin.version': converterVersion('Header', 11),
  transforms: setting.list({
    ...inGroup('Transforms')(12, 'Transforms', 'LOW', 'LONG'),
    default: [],
    valid: uniqueAliases,
    doc: 'Names of transforms, in order. Each needs transforms.NAME.type.',
  }),
  predicates: setting.list({
    ...inGroup('Predicates')(13, 'Predicates', 'LOW', 'LONG'),
    default: [],
    valid: uniqueAliases,
    doc: 'Names of predicates. Each needs predicates.NAME.type.',
  }),
  'config.action.reload': setting.string({
    ...common(14, 'Reload Action', 'LOW', 'MEDIUM'),
    default: 'restart',
    valid: valid.oneOf('none', 'restart'),
    doc: 'No effect: the values of the built-in config providers do not expire.',
  }),
  ...errorSettings,
}

export const sourceSettings = {
  ...connectorSettings,
  'topic.creation.groups': setting.list({
    ...inGroup('Topic Creation')(1, 'Topic Creation Groups', 'LOW', 'LONG'),
    default: [],
    valid: uniqueAliases,
    doc: 'Names of rules for new topics, besides topic.creation.default (KIP-158).',
  }),
  'exactly.once.support': setting.string({
    ...exactlyOnce(2, 'Exactly once support', 'MEDIUM', 'SHORT'),
    default: 'requested',
    valid: valid.oneOfIgnoringCase('REQUIRED', 'REQUESTED'),
    doc: 'With required, the configuration is rejected unless worker and connector support exactly-once.',
  }),
  'transaction.boundary': setting.string({
    ...exactlyOnce(3, 'Transaction Boundary', 'MEDIUM', 'SHORT'),
    default: 'poll',
    valid: valid.oneOfIgnoringCase('INTERVAL', 'POLL', 'CONNECTOR'),
    doc: 'What ends a transaction: each poll, a time, or the connector.',
  }),
  'transaction.boundary.interval.ms': setting.long({
    ...exactlyOnce(4, 'Transaction boundary interval', 'LOW', 'SHORT'),
    default: null,
    valid: valid.that('[0,...]', (text) =>
      Number(text) < 0 ? 'Value must be at least 0' : undefined,
    ),
    doc: "That time. By default the worker's offset.flush.interval.ms.",
  }),
  'offsets.storage.topic': setting.string({
    ...inGroup('offsets.topic')(1, 'Offsets topic', 'LOW', 'LONG'),
    default: null,
    valid: valid.nonEmpty,
    doc: "A topic for the offsets of this connector, besides the worker's. Only in distributed mode.",
  }),
}

export const sinkSettings = {
  ...connectorSettings,
  topics: setting.list({
    ...common(4, 'Topics', 'HIGH', 'LONG'),
    default: [],
    valid: valid.listOf({ empty: true }),
    doc: 'The topics to read.',
  }),
  'topics.regex': setting.string({
    ...common(4, 'Topics regex', 'HIGH', 'LONG'),
    default: '',
    valid: validRegex,
    doc: 'A pattern for the whole names of the topics, instead of a list.',
  }),
  ...deadLetterSettings,
}

/** Samsa's own keys. A worker sets them for all connectors, and a connector for itself. */
export const supervisionSettings = {
  'task.isolation': setting.choice(['auto', 'shared', 'thread', 'process', 'none'], {
    default: 'auto',
    doc: "Where a task runs: in a thread with other tasks, in its own thread, in its own process, or in the worker's main thread. With auto, tasks that use only Samsa's plugins share threads, and others have their own.",
  }),
  'task.heap.max.mb': setting.int({
    default: 512,
    valid: valid.atLeast(16),
    doc: 'A task fails when its JavaScript heap reaches this size, in MiB.',
  }),
  'task.memory.max.mb': setting.int({
    default: 1024,
    valid: valid.atLeast(64),
    doc: 'A task fails when the buffers of its thread, or the resident memory of its process, reach this size, in MiB.',
  }),
  'task.restart.max.attempts': setting.int({
    default: 20,
    valid: valid.atLeast(-1),
    doc: 'How often in a row a task or connector is restarted after an error that can pass, such as an outage: -1 without end, 0 never, as in Apache Connect.',
  }),
  'task.restart.backoff.ms': setting.int({
    default: 1000,
    valid: valid.atLeast(1),
    doc: 'The pause before the first restart. It doubles with each failure.',
  }),
  'task.restart.backoff.max.ms': setting.int({
    default: 60_000,
    valid: valid.atLeast(1),
    doc: 'The longest pause. A task that has moved records and run for this long starts again with the shortest.',
  }),
}
