// What the Java plugins of a configuration declare, and the review of its keys against that.
import { HttpError } from '@samsa/http'
import type { JavaClass } from '@samsa/java-bridge'
import { setting } from '../api/settings.ts'
import type { Properties } from '../api/settings.ts'
import { reviewAgainst } from '../config/key-review.ts'
import type { Finding, KeyOwner } from '../config/key-review.ts'
import { aliasesAt, CHAINS, CONVERTERS } from '../config/plugin-validation.ts'
import { registryConverters } from '../converters/registry/plugins.ts'
import { findClass } from './java-group.ts'
import type { JavaGroup } from './java-group.ts'

export interface DeclaredKey {
  readonly name: string
  readonly type: string
}

/** Rejects with an HttpError if the Java worker does not have the class. */
export async function declaredKeys(group: JavaGroup, className: string): Promise<DeclaredKey[]> {
  const path = `/connector-plugins/${encodeURIComponent(className)}/config`
  const reply = await group.send({ method: 'GET', path, body: '' })
  if (reply.status !== 200) throw new HttpError(reply.status, JSON.parse(reply.body).message)
  return JSON.parse(reply.body)
}

/** Only the keys of Samsa's converters can have errors. */
export async function reviewJavaKeys(
  group: JavaGroup,
  connector: { readonly kind: string; readonly keys: readonly DeclaredKey[] },
  properties: Properties,
): Promise<Finding[]> {
  const classKeys = [
    ...CONVERTERS.map(({ key }) => key),
    ...CHAINS.flatMap(({ key }) => aliasesAt(properties, key).map((name) => `${key}.${name}.type`)),
  ]
  const installed = await group.classes()
  const steps = new Map<string, KeyOwner | undefined>()
  for (const name of new Set(classKeys.flatMap((key) => properties[key] ?? [])))
    steps.set(name, await describeStep(group, installed, name.trim()))
  const owner = { ...ownerOf(connector.keys), kind: connector.kind }
  return reviewAgainst(owner, (_kind, name) => steps.get(name), properties)
}

/** Undefined if it declares no key, or is missing, which Apache's validation reports. */
async function describeStep(
  group: JavaGroup,
  installed: readonly JavaClass[],
  name: string,
): Promise<KeyOwner | undefined> {
  const own = group.connectors.services.plugins.named(name)[0]?.plugin
  const bridged = registryConverters.find(({ className }) => className === own?.className)
  if (bridged !== undefined && findClass(installed, bridged.className) === undefined) return bridged
  const keys = await declaredKeys(group, name).catch(() => [])
  return keys.length === 0 ? undefined : ownerOf(keys)
}

function ownerOf(keys: readonly DeclaredKey[]): KeyOwner {
  const any = setting.string({ default: null, doc: '' })
  return { settings: Object.fromEntries(keys.map(({ name }) => [name, any])), mayReadOthers: true }
}
