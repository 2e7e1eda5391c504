// Converts a set of Strimzi's resources. Pools and workers become parts of their Kafka.
import { checkAnonymousWorkers, convertConnect, convertConnector } from './connect.ts'
import type { Workers } from './connect.ts'
import type { Input } from './documents.ts'
import { convertTopic, convertUser } from './entities.ts'
import { Field } from './field.ts'
import type { Fields, Finding } from './field.ts'
import { convertKafka } from './kafka.ts'
import { convertMetadata, STRIMZI_CLUSTER_LABEL } from './metadata.ts'
import { convertPool } from './pools.ts'

const API_VERSION = /^kafka\.strimzi\.io\/(v1|v1beta[12]|v1alpha1)$/
const KINDS = [
  'Kafka',
  'KafkaNodePool',
  'KafkaConnect',
  'KafkaTopic',
  'KafkaUser',
  'KafkaConnector',
]

export interface ConversionOptions {
  /** Replaces the namespace of all resources. */
  readonly namespace?: string
}

export interface Conversion {
  readonly resources: readonly Fields[]
  readonly findings: readonly (Finding & { readonly source: string; readonly resource: string })[]
}

interface Resource {
  readonly source: string
  readonly root: Field
  readonly kind: string
  readonly name: string
  readonly namespace: unknown
}

/** Each field of the input is converted or is in a finding, except the API server's bookkeeping. */
export function convertStrimzi(
  inputs: readonly Input[],
  options: ConversionOptions = {},
): Conversion {
  const all = inputs.map(identify)
  const known = all.filter(isConvertible)
  for (const equal of Map.groupBy(known, (resource) => keyOf(resource, options)).values())
    for (const { root } of equal.slice(1))
      root.get('metadata').get('name').reject(`is also at ${equal[0]?.source}`)
  const converter = new Converter(
    known.filter(({ root }) => !root.isInvalid),
    options,
  )
  const resources = converter.convert()
  const findings = all.flatMap(({ source, kind, name, root }) =>
    root.findings.map((finding) => ({ source, resource: `${kind} ${name}`, ...finding })),
  )
  return { resources, findings }
}

function identify({ source, content }: Input): Resource {
  const root = Field.root(content)
  const metadata = root.get('metadata')
  return {
    source,
    root,
    kind: root.get('kind').required().string() ?? '(no kind)',
    name: metadata.get('name').string() ?? '(no name)',
    namespace: metadata.get('namespace').value,
  }
}

function isConvertible({ root, kind }: Resource): boolean {
  const apiVersion = root.get('apiVersion').required()
  if (!String(apiVersion.value).includes('strimzi.io/')) {
    root.get('kind').remark('note', "is none of Strimzi's, and is left out. Apply it as it is")
    return false
  }
  if (KINDS.includes(kind)) return apiVersion.string(API_VERSION) !== undefined
  root.get('kind').remark('warning', 'has no counterpart. The resource is left out')
  return false
}

function keyOf({ kind, name, namespace }: Resource, options: ConversionOptions): string {
  return JSON.stringify([kind, name, options.namespace ?? namespace])
}

/** A resource without a namespace goes wherever the others go. */
function mayBeEqual(namespace: unknown, other: unknown): boolean {
  return (namespace ?? other) === (other ?? namespace)
}

function clusterLabel({ root }: Resource): Field {
  return root.get('metadata').get('labels').get(STRIMZI_CLUSTER_LABEL)
}

class Converter {
  readonly #resources: readonly Resource[]
  readonly #options: ConversionOptions
  readonly #workers = new Map<Resource, Workers>()
  /** The KafkaConnect of each Kafka. */
  readonly #connects = new Map<Resource, Resource>()

  constructor(resources: readonly Resource[], options: ConversionOptions) {
    this.#resources = resources
    this.#options = options
  }

  convert(): Fields[] {
    for (const connect of this.#ofKind('KafkaConnect')) this.#addWorkers(connect)
    for (const pool of this.#ofKind('KafkaNodePool')) {
      if (this.#find('Kafka', clusterLabel(pool).string(), pool.namespace) !== undefined) continue
      convertPool(pool.root)
      clusterLabel(pool).reject(
        'must name a Kafka among the files, of which the pool becomes a part',
      )
    }
    if (this.#options.namespace !== undefined) this.#checkJoinedNamespaces()
    const entities = (kind: string, convert: (spec: Field) => Fields): Fields[] =>
      this.#ofKind(kind).flatMap((resource) =>
        this.#build(resource, convert(resource.root.get('spec')), this.#clusterOf(resource)),
      )
    const converted = [
      ...this.#ofKind('Kafka').flatMap((kafka) => this.#build(kafka, this.#kafkaSpec(kafka))),
      ...entities('KafkaTopic', convertTopic),
      ...entities('KafkaUser', convertUser),
      ...entities('KafkaConnector', convertConnector),
    ]
    for (const resource of [...this.#ofKind('Kafka'), ...this.#ofKind('KafkaConnect')])
      clusterLabel(resource).drop('note', 'has no meaning for this kind')
    for (const { root } of this.#resources) {
      root.get('status').drop('note', 'describes the old object')
      root.reportUnread()
    }
    return converted
  }

  /** Clusters of one name in two namespaces would become one, with the users of both. */
  #checkJoinedNamespaces(): void {
    const members = ['Kafka', 'KafkaTopic', 'KafkaUser']
      .flatMap((kind) => this.#ofKind(kind))
      .filter(({ namespace }) => namespace !== undefined)
    const byCluster = Map.groupBy(members, (member) =>
      member.kind === 'Kafka' ? member.name : clusterLabel(member).value,
    )
    for (const [first, ...others] of byCluster.values())
      for (const { root } of others.filter(({ namespace }) => namespace !== first?.namespace))
        root
          .get('metadata')
          .get('namespace')
          .remark('error', `is not that of ${first?.source}, but both go to the same cluster`)
  }

  #addWorkers(connect: Resource): void {
    const workers = convertConnect(connect.root)
    this.#workers.set(connect, workers)
    if (connect.root.isInvalid) return
    const { cluster, clusterNamespace = connect.namespace } = workers
    const servers = connect.root.get('spec').get('bootstrapServers')
    const kafka = this.#find('Kafka', cluster, clusterNamespace)
    if (kafka === undefined)
      servers.remark(
        'warning',
        `the Kafka ${cluster} is not among the files, so the workers are left out`,
      )
    else if (this.#connects.has(kafka))
      servers.reject(`the Kafka ${cluster} can have only one group of workers`)
    else this.#connects.set(kafka, connect)
    if (kafka !== undefined) checkAnonymousWorkers(connect.root, kafka.root)
    const isMoved =
      this.#options.namespace === undefined && !mayBeEqual(clusterNamespace, connect.namespace)
    if (isMoved)
      servers.remark(
        'warning',
        `move the connectors and their Secrets to the namespace of ${cluster}`,
      )
  }

  #kafkaSpec(kafka: Resource): Fields {
    const members = this.#ofKind('KafkaNodePool').filter(
      (pool) => this.#find('Kafka', clusterLabel(pool).value, pool.namespace) === kafka,
    )
    const pools = members.map(({ root }) => convertPool(root))
    const spec = kafka.root.get('spec')
    for (const { root, name } of members)
      if (root.isInvalid) spec.reject(`its pool ${name} is invalid`)
    const templates = [spec.get('kafka'), ...members.map(({ root }) => root.get('spec'))]
    const hasServiceTemplate = templates.some((owner) =>
      ['externalBootstrapService', 'perPodService'].some(
        (key) => owner.get('template').get(key).isPresent,
      ),
    )
    const namespace =
      this.#options.namespace ?? kafka.root.get('metadata').get('namespace').string()
    const connect = this.#connects.get(kafka)
    return {
      ...convertKafka(kafka.root, pools, { cluster: kafka.name, namespace, hasServiceTemplate }),
      connect: connect && this.#workers.get(connect)?.spec,
    }
  }

  /** The label of a connector names its KafkaConnect in Strimzi, and its Kafka here. */
  #clusterOf(resource: Resource): string | undefined {
    const label = clusterLabel(resource)
    const name = label.string()
    if (name === undefined) label.remark('warning', 'is missing. Add the label samsa.io/cluster')
    if (name === undefined || resource.kind !== 'KafkaConnector') return name
    const connect = this.#find('KafkaConnect', name, resource.namespace)
    if (connect === undefined) {
      label.remark('warning', 'is copied, but must name the Kafka. Give the KafkaConnect too')
      return name
    }
    if (connect.root.isInvalid) label.reject(`the KafkaConnect ${name} is left out`)
    return this.#workers.get(connect)?.cluster
  }

  #build({ root, kind }: Resource, spec: Fields, cluster?: string): Fields[] {
    const given = convertMetadata(root.get('metadata'))
    const metadata = {
      ...given,
      namespace: this.#options.namespace ?? given.namespace,
      labels:
        cluster === undefined ? given.labels : { ...given.labels, 'samsa.io/cluster': cluster },
    }
    return root.isInvalid ? [] : [{ apiVersion: 'kafka.samsa.io/v1beta1', kind, metadata, spec }]
  }

  #ofKind(kind: string): Resource[] {
    return this.#resources.filter((resource) => resource.kind === kind)
  }

  #find(kind: string, name: unknown, namespace: unknown): Resource | undefined {
    const named = this.#ofKind(kind).filter((resource) => resource.name === name)
    return (
      named.find((resource) => resource.namespace === namespace) ??
      named.find((resource) => mayBeEqual(resource.namespace, namespace))
    )
  }
}
