// Sets each field of Strimzi's CRDs by itself. It must change the output or be named.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { convertStrimzi, isList, isMap, parseResources } from '@samsa/strimzi'
import type { Fields } from '@samsa/strimzi'
import { testsDir } from '../../harness/artifacts.ts'
import type { Suite } from '../../harness/suite.ts'
import { strimziFiles } from './strimzi-files.ts'

interface Schema {
  readonly type?: string
  readonly enum?: readonly unknown[]
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly items?: Schema
}

interface Crd {
  readonly spec: {
    readonly names: { readonly kind: string }
    readonly versions: readonly { name: string; schema: { openAPIV3Schema: Schema } }[]
  }
}

/** A value of one field, and the smallest resource around it. */
interface Probe {
  readonly path: string
  readonly value: unknown
  readonly without: unknown
}

/** A single volume needs no id, and holds the metadata anyway. */
const NEEDLESS = /storage(\.volumes\[0\])?\.(id|kraftMetadata)$/
const FIXTURE = join(testsDir, 'fixtures/strimzi/shop.yaml')

export const strimziFields: Suite = {
  name: 'strimzi-fields',
  title: "each field of Strimzi's CRDs is converted or named",
  ownNode: true,
  async run({ log }) {
    const cluster = parseResources(FIXTURE, readFileSync(FIXTURE, 'utf8'))
      .map(({ content }) => content)
      .filter(isMap)
    // Otherwise the template of the pool would replace that of the Kafka.
    for (const { spec } of cluster) if (isMap(spec)) Reflect.deleteProperty(spec, 'template')
    const documents = [...(await strimziFiles()).values()].flat().map(({ content }) => content)
    const outcomes = new Map<string, string>()
    for (const { spec } of documents.filter(isCrd)) {
      const base = cluster.find(({ kind }) => kind === spec.names.kind)
      if (base === undefined) continue
      for (const { schema } of spec.versions) {
        const all = probes(schema.openAPIV3Schema.properties?.['spec'] ?? {}, 'spec', base['spec'])
        for (const [path, values] of Map.groupBy(all, (probe) => probe.path)) {
          const key = `${spec.names.kind} ${path}`
          if (!outcomes.has(key)) outcomes.set(key, outcomeOf(cluster, base, values))
        }
      }
    }
    log.check('the CRDs are there', outcomes.size > 1000, `${outcomes.size} fields`)
    for (const [outcome, fields] of Map.groupBy(outcomes.keys(), (key) => outcomes.get(key))) {
      log.note(`${outcome}: ${fields.length} fields`)
      if (outcome === 'unknown' || outcome === 'lost') log.equal(outcome, fields, [])
    }
  },
}

function isCrd(document: unknown): document is Crd {
  return isMap(document) && document['kind'] === 'CustomResourceDefinition'
}

function outcomeOf(cluster: readonly Fields[], base: Fields, values: readonly Probe[]): string {
  const convert = (spec: unknown): ReturnType<typeof convertStrimzi> =>
    convertStrimzi(
      cluster.map((resource) => ({
        source: resource === base ? 'probe' : 'other',
        content: resource === base ? { ...base, spec } : resource,
      })),
    )
  const outcomes = values.map(({ path, value, without }) => {
    const { resources, findings } = convert(value)
    const isWithin = (field: string): boolean =>
      `${field}.`.startsWith(`${path}.`) || field.startsWith(`${path}[`)
    const naming = findings.filter(
      (finding) => finding.source === 'probe' && [finding.path, ...finding.fields].some(isWithin),
    )
    if (naming.some(({ message }) => message === 'is unknown')) return 'unknown'
    if (naming.length > 0) return 'named'
    if (JSON.stringify(resources) !== JSON.stringify(convert(without).resources)) return 'converted'
    return NEEDLESS.test(path) ? 'needless' : 'lost'
  })
  // One value of a boolean or an enum is the default, which changes nothing.
  const order = ['unknown', 'converted', 'named', 'needless']
  return order.find((outcome) => outcomes.some((found) => found === outcome)) ?? 'lost'
}

/** `base` is what the fixture has at this place. */
function* probes(schema: Schema, path: string, base: unknown): Generator<Probe> {
  if (schema.items !== undefined) {
    const [first, ...rest] = isList(base) ? base : []
    for (const probe of probes(schema.items, `${path}[0]`, first))
      yield { ...probe, value: [probe.value, ...rest], without: [probe.without, ...rest] }
  } else if (schema.properties === undefined) {
    for (const value of sampleValues(schema)) yield { path, value, without: undefined }
  } else {
    const siblings = base ?? smallest(schema)
    const around = (key: string, value: unknown): Fields => ({
      ...(isMap(siblings) && siblings),
      [key]: value,
    })
    for (const [key, member] of Object.entries(schema.properties))
      for (const probe of probes(member, `${path}.${key}`, isMap(base) ? base[key] : undefined))
        yield { ...probe, value: around(key, probe.value), without: around(key, probe.without) }
  }
}

function smallest(schema: Schema): unknown {
  const { properties, required = [], items } = schema
  if (items !== undefined) return [smallest(items)]
  if (properties === undefined) return sampleValues(schema)[0]
  // The fields that name something are required in fact, also where the schema does not say so.
  const keys = [...required, ...['name', 'key', 'secretName'].filter((key) => key in properties)]
  return Object.fromEntries(keys.map((key) => [key, smallest(properties[key] ?? {})]))
}

function sampleValues({ type, enum: choices }: Schema): readonly unknown[] {
  if (choices !== undefined) return choices
  if (type === 'boolean') return [true, false]
  if (type === 'integer' || type === 'number') return [77]
  return type === 'object' ? [{ sample: 'value' }] : ['77']
}
