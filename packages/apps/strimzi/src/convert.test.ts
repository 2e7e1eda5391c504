import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { parseAllDocuments } from 'yaml'
import { convert } from './convert.ts'
import type { ConvertOptions } from './convert.ts'

const PLAIN = '{ name: plain, port: 9092, type: internal, tls: false }'
const CLAIM = '{ type: persistent-claim, size: 10Gi }'

function resource(kind: string, name: string, spec: string, cluster?: string): string {
  const labels = cluster === undefined ? '' : `, labels: { strimzi.io/cluster: ${cluster} }`
  return `---\n{ apiVersion: kafka.strimzi.io/v1, kind: ${kind}, metadata: { name: ${name}${labels} }, spec: { ${spec} } }\n`
}

function cluster({ listeners = PLAIN, kafka = '', storage = CLAIM, pool = '' } = {}): string {
  const node = `replicas: 3, roles: [broker, controller], storage: ${storage}, ${pool}`
  return (
    resource('Kafka', 'shop', `kafka: { listeners: [${listeners}], ${kafka} }`) +
    resource('KafkaNodePool', 'node', node, 'shop')
  )
}

/** `named` has the level and the path of each error and warning. */
async function converted(text: string, options: ConvertOptions = { force: true }) {
  let [out, err] = ['', '']
  const terminal = {
    stdin: Readable.from([Buffer.from(text)]),
    out: async (chunk: string | Uint8Array) => void (out += String(chunk)),
    err: (chunk: string) => void (err += chunk),
  }
  const code = await convert(terminal, ['-'], options)
  const resources = [...parseAllDocuments(out, { version: '1.1' })].map((document) =>
    document.toJS(),
  )
  const named = [...err.matchAll(/^ {2}(error|warning) +(\S+):/gm)].map(
    ([, level, path]) => `${level} ${path}`,
  )
  return { code, err, named, resources, spec: resources[0]?.spec }
}

test('merges pools into their Kafka, with what they inherit', async () => {
  const kafka = `resources: { limits: { cpu: 0.5 } }, template: { pod: { priorityClassName: high },
    kafkaContainer: { env: [{ name: TZ, value: UTC }] } }`
  const own = `replicas: 2, roles: [controller], storage: { type: jbod, volumes: [{ id: 0,
    type: persistent-claim, size: 1.5Gi, class: fast, deleteClaim: true }] },
    template: { pod: { tolerations: [{ key: a }] } }`
  const { code, spec } = await converted(
    resource('KafkaNodePool', 'zone-a', own, 'shop') + cluster({ kafka }),
    {},
  )
  const [resources, env] = [{ limits: { cpu: '0.5' } }, [{ name: 'TZ', value: 'UTC' }]]
  assert.equal(code, 0)
  assert.deepEqual(spec.nodePools[0].template, { priorityClassName: 'high', env })
  assert.deepEqual(spec.nodePools[1], {
    name: 'zonea',
    replicas: 2,
    roles: ['controller'],
    firstNodeId: 100,
    storage: { type: 'persistent-claim', size: '1536Mi', class: 'fast', deleteClaim: true },
    resources,
    template: { tolerations: [{ key: 'a' }], env },
  })
})

test('turns ZooKeeper into controllers', async () => {
  const { spec } = await converted(
    resource(
      'Kafka',
      'shop',
      `kafka: { replicas: 5, storage: ${CLAIM}, listeners: [${PLAIN}] }, zookeeper: { replicas: 3, storage: ${CLAIM} }`,
    ),
  )
  assert.partialDeepStrictEqual(spec.nodePools, [
    { roles: ['broker'], replicas: 5 },
    { roles: ['controller'], replicas: 3 },
  ])
})

test('names an unknown field, and writes nothing without --force', async () => {
  const text = cluster({ listeners: PLAIN.replace('}', ', authentcation: { type: tls } }') })
  const { code, named, err, resources } = await converted(text, {})
  assert.deepEqual([code, resources], [1, []])
  assert.deepEqual(named, ['error spec.kafka.listeners[0].authentcation'])
  assert.match(err, /listeners\[0\]\.authentcation\.type\n[^]*--force/)
  assert.equal((await converted(text)).code, 3)
})

test('never opens a listener or a cluster whose security it cannot convert', async () => {
  const { spec, named } = await converted(
    cluster({
      listeners: `${PLAIN}, { name: sso, port: 9093, type: internal, tls: true, authentication: { type: oauth } }`,
      kafka: 'authorization: { type: opa }, config: { allow.everyone.if.no.acl.found: true }',
    }),
  )
  assert.equal(spec.listeners.length, 1)
  assert.deepEqual([spec.authorization, spec.config], [{ type: 'simple' }, undefined])
  assert.ok(named.includes('error spec.kafka.listeners[1].authentication.type'))
  assert.ok(named.includes('error spec.kafka.authorization.type'))
})

test('keeps a load balancer only if nothing that can make it private is lost', async () => {
  const listener = (
    more: string,
  ): string => `{ name: out, port: 9094, type: loadbalancer, tls: true,
    configuration: { advertisedHostTemplate: 'k{nodeId}.example.com', bootstrap: {
    alternativeNames: [k.example.com], annotations: { dns: k.example.com } }, ${more} } }`
  const kept = await converted(cluster({ listeners: listener('') }))
  assert.partialDeepStrictEqual(kept.spec.listeners, [
    { type: 'loadbalancer', configuration: { annotations: { dns: '{host}' } } },
  ])
  for (const restricted of [
    { listeners: listener('loadBalancerSourceRanges: [10.0.0.0/8]') },
    { listeners: listener('').replace('annotations', 'loadBalancerIP: 10.0.0.5, annotations') },
    { listeners: listener('').replace('annotations', 'labels') },
    { listeners: listener(''), pool: 'template: { perPodService: { metadata: {} } }' },
  ])
    assert.equal((await converted(cluster(restricted))).spec.listeners[0].type, 'cluster-ip')
})

test('joins several volumes only with an error, and keeps their claims', async () => {
  const volumes = `${CLAIM.replace('}', ', deleteClaim: true }')}, ${CLAIM}`
  const { spec, named } = await converted(
    cluster({ storage: `{ type: jbod, volumes: [${volumes}] }` }),
  )
  assert.deepEqual(named, ['error spec.storage.volumes'])
  assert.partialDeepStrictEqual(spec.nodePools[0].storage, { size: '20Gi', deleteClaim: false })
})

test('copies only the keys that have an effect in both operators', async () => {
  const config = `super.users: 'User:a', inter.broker.protocol.version: '3.9', num.partitions: 4,
    create.topic.policy.class.name: a.B, listener.name.plain-9092.max.connections: 5`
  const { spec, named } = await converted(cluster({ kafka: `config: { ${config} }` }))
  assert.deepEqual(spec.config, { 'num.partitions': 4, 'listener.name.plain.max.connections': 5 })
  assert.deepEqual(named, [
    'warning spec.kafka.config.super.users',
    'warning spec.kafka.config.inter.broker.protocol.version',
    'error spec.kafka.config.create.topic.policy.class.name',
  ])
  const invalid = await converted(cluster({ kafka: 'config: { num.partitions: many }' }))
  assert.deepEqual([invalid.code, invalid.named], [1, ['error spec.kafka.config']])
})

test('leaves out a whole user if one of its rules is invalid', async () => {
  const user = (operation: string): string =>
    resource(
      'KafkaUser',
      'ann',
      `authorization: { type: simple, acls: [{ resource: { type: cluster, name: x }, operation: All },
      { resource: { type: topic, name: pay, patternType: prefix }, operations: [${operation}], type: deny, host: 10.0.0.1 }] }`,
      'shop',
    )
  assert.deepEqual((await converted(user('Read'))).spec.authorization.acls, [
    { resource: { type: 'cluster' }, operations: ['All'] },
    {
      resource: { type: 'topic', name: 'pay', patternType: 'prefix' },
      operations: ['Read'],
      host: '10.0.0.1',
      type: 'deny',
    },
  ])
  assert.deepEqual((await converted(user('Read, Reed'))).resources, [])
})

test('gives connectors to the Kafka of their workers, and to no other', async () => {
  const connect = (servers: string): string =>
    resource('KafkaConnect', 'workers', `bootstrapServers: '${servers}', groupId: g`) +
    resource('KafkaConnector', 'copy', 'class: A, pause: true, config: { tasks.max: 4 }', 'workers')
  const { resources } = await converted(cluster() + connect('shop-kafka-bootstrap.kafka.svc:9092'))
  assert.partialDeepStrictEqual(resources, [
    { spec: { connect: { replicas: 3, config: { 'group.id': 'g' } } } },
    {
      metadata: { labels: { 'samsa.io/cluster': 'shop' } },
      spec: { tasksMax: 4, state: 'paused' },
    },
  ])
  const foreign = await converted(cluster() + connect('kafka.example.com:9092'))
  assert.deepEqual([foreign.resources.length, foreign.spec.connect], [1, undefined])
  const suffixed = (cluster() + connect('shop-kafka-bootstrap:9092')).replaceAll('shop', 'my-kafka')
  assert.equal((await converted(suffixed)).spec.connect.replicas, 3)
})

test('anonymous workers escape their ACLs only with an error', async () => {
  const workers = resource('KafkaConnect', 'w', "bootstrapServers: 'shop-kafka-bootstrap:9092'")
  const guarded = cluster({ kafka: 'authorization: { type: simple }' })
  assert.ok((await converted(guarded + workers)).named.includes('error spec.authentication'))
  for (const open of [cluster(), guarded.replace('simple', 'simple, superUsers: [ANONYMOUS]')])
    assert.equal((await converted(open + workers, {})).resources.length, 1)
})

test('--namespace joins the users of two namespaces only with an error', async () => {
  const within = (namespace: string, text: string): string =>
    text.replaceAll('metadata: {', `metadata: { namespace: ${namespace},`)
  const user = (name: string): string => resource('KafkaUser', name, '', 'shop')
  const text = within('dev', user('bob')) + within('prod', cluster() + user('ann')) + user('cy')
  const { named, err } = await converted(text, { namespace: 'new' })
  assert.deepEqual(named, ['error metadata.namespace'])
  assert.match(err, /KafkaUser bob\n {2}error/)
  assert.deepEqual((await converted(text, {})).named, [])
})

test("reads a List as kubectl does, and keeps a topic's values", async () => {
  const { resources, code } = await converted(`kind: List
items:
  - apiVersion: kafka.strimzi.io/v1beta2
    kind: KafkaTopic
    metadata:
      { name: a, uid: x, labels: { strimzi.io/cluster: shop }, annotations: { strimzi.io/managed: 'false' } }
    spec: { config: { big: 9223372036854775807, flag: yes, text: 'on', time: 12:30, day: 2030-01-01,
      dot: ., word: e2, ratio: .5, week: 6.048e+08 } }
    status: { topicName: a }`)
  assert.equal(code, 0)
  assert.deepEqual(resources[0].metadata.annotations, {
    'samsa.io/managed': 'false',
    'samsa.io/pause-reconciliation': 'true',
  })
  assert.deepEqual(resources[0].spec.config, {
    big: '9223372036854775807',
    flag: true,
    text: 'on',
    time: '12:30',
    day: '2030-01-01',
    dot: '.',
    word: 'e2',
    ratio: 0.5,
    week: 604_800_000,
  })
})

test('reports input that is no resource, a second one of a name, and a missing pool', async () => {
  await assert.rejects(converted('a: 1\na: 2'), /-:2: Map keys must be unique/)
  assert.equal((await converted('just text')).code, 1)
  const topic = resource('KafkaTopic', 'a', '', 'shop')
  assert.deepEqual((await converted(topic + topic)).named, ['error metadata.name'])
  const alone = await converted(resource('Kafka', 'shop', `kafka: { listeners: [${PLAIN}] }`))
  assert.match(alone.err, /Give the KafkaNodePools too/)
})
