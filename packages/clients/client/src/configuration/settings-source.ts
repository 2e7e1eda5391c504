import { camelName } from '@samsa/settings'
import type { Definition } from '@samsa/settings'
import { adminKeys } from './admin-keys.ts'
import { connectionKeys, securityKeys } from './common-keys.ts'
import { consumerKeys } from './consumer-keys.ts'
import { producerKeys } from './producer-keys.ts'
import { shareKeys } from './share-keys.ts'

/**
 * Keys whose types depend on the types of the records. `ProducerConfig` and `ConsumerConfig`
 * declare them by hand, in camel case.
 */
export const typedKeys: Readonly<Record<string, readonly string[]>> = {
  producer: ['key.serializer', 'value.serializer'],
  consumer: ['key.deserializer', 'value.deserializer', 'interceptor.classes'],
  share: ['key.deserializer', 'value.deserializer'],
}

const tables: Readonly<
  Record<string, { readonly keys: Definition; readonly table: string; readonly file: string }>
> = {
  connection: { keys: connectionKeys, table: 'connectionKeys', file: '../common-keys.ts' },
  security: { keys: securityKeys, table: 'securityKeys', file: '../common-keys.ts' },
  producer: { keys: own(producerKeys), table: 'producerKeys', file: '../producer-keys.ts' },
  consumer: { keys: own(consumerKeys), table: 'consumerKeys', file: '../consumer-keys.ts' },
  share: { keys: own(shareKeys), table: 'shareKeys', file: '../share-keys.ts' },
  admin: { keys: own(adminKeys), table: 'adminKeys', file: '../admin-keys.ts' },
}

/**
 * The sources of `configuration/settings`, by file name. Editors show the comment of a property
 * only if the property is declared in a source file.
 */
export function settingsSources(): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(tables).map(([name, table]) => [`${name}-settings.ts`, source(name, table)]),
  )
}

/** The comment that an editor shows for a key: its documentation and its default with the unit. */
export function settingComment(name: string, key: Definition[string]): string {
  const unit = key.unit ?? /\.(ms|bytes|seconds)$/.exec(name)?.[1]
  const initial =
    typeof key.initial === 'number' && unit !== undefined
      ? `${key.initial} ${unit}`
      : shownDefault(key)
  const effect = key.noEffect === undefined ? '' : ` Has no effect: ${key.noEffect}.`
  return `/** ${key.documentation}${effect} Default: ${initial}. */`
}

/** Indents the comment of a property, and wraps it at 100 columns. */
function wrapComment(comment: string): string {
  if (comment.length <= 98) return `  ${comment}`
  const lines = comment.slice('/** '.length, -' */'.length).match(/\S.{0,94}(?= |$)|\S+/g) ?? []
  return ['  /**', ...lines.map((line) => `   * ${line}`), '   */'].join('\n')
}

function source(
  name: string,
  {
    keys,
    table,
    file,
  }: { readonly keys: Definition; readonly table: string; readonly file: string },
): string {
  const typed = typedKeys[name] ?? []
  const lines = Object.entries(keys).flatMap(([key, definition]) => {
    const camel = camelName(key)
    const comment = wrapComment(settingComment(key, definition))
    const inCode = typed.includes(key) ? [] : [comment, `  readonly ${camel}?: Keys['${camel}']`]
    return camel === key ? inCode : [...inCode, comment, `  readonly '${key}'?: Keys['${key}']`]
  })
  return [
    '// Written by `node scripts/settings-reference.ts` from the tables of keys.',
    "import type { InputOf } from '@samsa/settings'",
    `import type { ${table} } from '${file}'`,
    '',
    `type Keys = InputOf<typeof ${table}>`,
    '',
    `export interface ${name[0]?.toUpperCase()}${name.slice(1)}Settings {`,
    ...lines,
    '}\n',
  ].join('\n')
}

function own(keys: Definition): Definition {
  return Object.fromEntries(
    Object.entries(keys).filter(([name]) => !(name in connectionKeys) && !(name in securityKeys)),
  )
}

/** The default as a string. */
export function shownDefault(key: Definition[string]): string {
  if (key.initialText !== undefined) return key.initialText
  const { initial } = key
  if (initial === undefined) return 'none'
  if (Array.isArray(initial)) return initial.length === 0 ? 'empty' : `\`${initial.join(', ')}\``
  return initial === '' ? 'empty' : `\`${String(initial)}\``
}
