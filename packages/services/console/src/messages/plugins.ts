import { pathToFileURL } from 'node:url'
import { rejectWith } from '@samsa/http'
import { messageOf } from '@samsa/stdx'
import type { FieldMapper } from './field-types.ts'

/**
 * What a module of `serde.NAME.module` exports as `key` or `value`. Both functions are synchronous.
 */
export interface PluginCodec {
  decode(bytes: Buffer, topic: string): unknown
  encode?(data: unknown, topic: string): Uint8Array
}

/** A codec of .proto files also knows the types of its fields. */
export type TypedCodec = PluginCodec & { readonly fields?: FieldMapper | undefined }

export type Plugin = Partial<Record<'key' | 'value', TypedCodec>>

export interface PluginRule {
  readonly topics: RegExp
  /** A module, or with `messages` a folder of .proto files. */
  readonly path: string
  readonly messages?: MessageNames
}

export type MessageNames = Readonly<Record<'key' | 'value', string | undefined>>

const loaded = new WeakMap<PluginRule, Plugin>()

/** Empty if no rule names the topic. */
export async function loadPlugin(rules: readonly PluginRule[], topic: string): Promise<Plugin> {
  const rule = rules.find(({ topics }) => topics.test(topic))
  if (rule === undefined) return {}
  const { path } = rule
  const plugin =
    loaded.get(rule) ??
    (await load(rule).catch((error: unknown) =>
      rejectWith(500, `The serde ${path} cannot be loaded: ${messageOf(error)}`),
    ))
  loaded.set(rule, plugin)
  return (plugin.key ?? plugin.value)
    ? plugin
    : rejectWith(500, `The serde ${path} exports neither key nor value`)
}

async function load({ path, messages }: PluginRule): Promise<Plugin> {
  if (messages === undefined) return await import(pathToFileURL(path).href)
  return await (await import('./proto-files.ts')).protoPlugin(path, messages)
}
