import { unlessEmpty } from './field.ts'
import type { Field } from './field.ts'

export const STRIMZI_CLUSTER_LABEL = 'strimzi.io/cluster'
const PAUSE = 'samsa.io/pause-reconciliation'
/** The API server and kubectl write these. They are no settings. */
const BOOKKEEPING = [
  'uid',
  'resourceVersion',
  'generation',
  'creationTimestamp',
  'managedFields',
  'selfLink',
]
/** What they turn on is always on here, or they are bookkeeping too. */
const NEEDLESS_ANNOTATION =
  /^(strimzi\.io\/(kraft|node-pools|use-connector-resources)|kubectl\.kubernetes\.io\/last-applied-configuration)$/

export interface Metadata {
  readonly name: string
  readonly namespace: string | undefined
  readonly labels: Record<string, string> | undefined
  readonly annotations: Record<string, string> | undefined
}

/** Converts the metadata of a resource, except its label strimzi.io/cluster. */
export function convertMetadata(metadata: Field): Metadata {
  for (const key of BOOKKEEPING) metadata.get(key).take()
  metadata.dropKeys(
    'warning',
    ['ownerReferences', 'finalizers', 'deletionTimestamp', 'deletionGracePeriodSeconds'],
    'belongs to the old object',
  )
  const labels = metadata
    .get('labels')
    .entries()
    .filter(({ name }) => name !== STRIMZI_CLUSTER_LABEL)
  const annotations = metadata.get('annotations').entries()
  return {
    name: metadata.get('name').required().string() ?? '',
    namespace: metadata.get('namespace').string(),
    labels: unlessEmpty(Object.fromEntries(labels.flatMap(unlessStrimzis))),
    annotations: unlessEmpty(Object.fromEntries(annotations.flatMap(convertAnnotation))),
  }
}

/** For a resource that becomes a part of the Kafka. */
export function dropMetadata(metadata: Field): void {
  const { labels, annotations } = convertMetadata(metadata)
  const message = 'is left out, because this resource becomes a part of the Kafka'
  metadata.get('labels').dropKeys('warning', Object.keys(labels ?? {}), message)
  const keys = Object.keys(annotations ?? {}).map((key) => key.replace('samsa.io/', 'strimzi.io/'))
  metadata.get('annotations').dropKeys('warning', keys, message)
}

export function readStrings(map: Field): Record<string, string> | undefined {
  return unlessEmpty(Object.fromEntries(map.entries().flatMap(stringEntry)))
}

function convertAnnotation(annotation: Field): [string, string][] {
  const { name } = annotation
  const isOn = String(annotation.take()).toLowerCase() === 'true'
  if (NEEDLESS_ANNOTATION.test(name)) return []
  if (name === 'strimzi.io/pause-reconciliation') return isOn ? [[PAUSE, 'true']] : []
  if (name !== 'strimzi.io/managed') return unlessStrimzis(annotation)
  if (String(annotation.value).toLowerCase() !== 'false') return []
  annotation.remark('note', `also becomes ${PAUSE}, since samsa.io/managed only prevents deletion`)
  return [
    ['samsa.io/managed', 'false'],
    [PAUSE, 'true'],
  ]
}

function unlessStrimzis(entry: Field): [string, string][] {
  if (!entry.name.includes('strimzi.io/')) return stringEntry(entry)
  entry.drop('warning', 'has no counterpart')
  return []
}

function stringEntry(entry: Field): [string, string][] {
  return [[entry.name, entry.string() ?? '']]
}
