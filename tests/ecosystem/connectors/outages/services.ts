import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { Kafka } from '@samsa/client'
import { translateOffsets } from '@samsa/mirror'
import { Link } from '../../../harness/link.ts'
import { BrokerNode, freePort } from '../../../harness/nodes.ts'
import { S3Server } from '../../../harness/servers/s3.ts'
import { OpenSearchServer } from '../../../harness/servers/search.ts'
import { RestServer, s3Properties, samsaSql, sinkConfig } from '../../analytics/lakes.ts'
import type { Lake } from '../../analytics/lakes.ts'
import type { Pipeline } from '../pipeline.ts'
import { idOf, idsIn, linkTo, ORDERS } from './site.ts'
import type { StartSite, Subject } from './site.ts'

const urlOf = ({ port }: Link): string => `http://127.0.0.1:${port}`

export const webSite: StartSite = async ({ kafka }, stack) => {
  const items: { id: number }[] = []
  const posted = { '/own': new Set<number>(), '/confluent': new Set<number>() }
  const web = stack.use(
    createServer((request, response) => {
      const { url = '' } = request
      const respond = (body: string): void => {
        if (url === '/own' || url === '/confluent') posted[url].add(idOf(body))
        response.end(JSON.stringify(items.slice(Number(url.split('=')[1] ?? Infinity))))
      }
      text(request).then(respond, () => response.destroy())
    }),
  )
  const port = await freePort()
  const server = {
    start: () => once(web.listen(port, '127.0.0.1'), 'listening'),
    kill: async () => web.close().closeAllConnections(),
  }
  await server.start()
  const link = await linkTo(port, stack)
  const subjects: Subject[] = [
    {
      name: 'http-source',
      config: {
        'connector.class': 'HttpSource',
        'http.url': `${urlOf(link)}/items?from=\${offset}`,
        'http.offset.mode': 'count',
        'http.initial.offset': '0',
        'poll.interval.ms': '2000',
        topic: 'web',
      },
      arrived: () => idsIn(kafka, 'web'),
    },
    {
      name: 'http-sink',
      config: {
        'connector.class': 'samsa.connect.http.HttpSinkConnector',
        'http.url': `${urlOf(link)}/own`,
        topics: ORDERS,
      },
      arrived: async () => posted['/own'],
    },
    {
      name: 'confluent-http-sink',
      config: {
        'connector.class': 'ConfluentHttpSink',
        'http.api.url': `${urlOf(link)}/confluent`,
        'request.body.format': 'json',
        topics: ORDERS,
      },
      arrived: async () => posted['/confluent'],
    },
  ]
  return { link, server, subjects, write: async (ids) => items.push(...ids.map((id) => ({ id }))) }
}

function icebergSink(pipeline: Pipeline, name: string, lake: Lake, linked: Lake): Subject {
  return {
    name,
    config: { ...sinkConfig({ ...lake, ...linked }, ORDERS), 'iceberg.tables': 'shop.orders' },
    arrived: async () =>
      (await samsaSql(pipeline, lake, 'select id from shop.orders')).rows.map(idOf),
  }
}

export const storeSite: StartSite = async (pipeline, stack) => {
  const server = stack.use(await S3Server.start())
  const link = await linkTo(server.port, stack)
  const objects = {
    name: 's3-sink',
    config: {
      ...server.connectorConfig,
      'connector.class': 'S3Sink',
      'store.url': urlOf(link),
      'format.class': 'json',
      'rotate.schedule.interval.ms': '1000',
      topics: ORDERS,
    },
    arrived: async () =>
      [...(await server.objects('topics/')).values()].join('').trim().split('\n').map(idOf),
  }
  const lake = { warehouse: 's3://lake/warehouse', ...s3Properties(server) }
  const tables = icebergSink(pipeline, 'iceberg-store', lake, { 's3.endpoint': urlOf(link) })
  return { link, server, subjects: [objects, tables] }
}

export const catalogSite: StartSite = async (pipeline, stack) => {
  const server = stack.use(await RestServer.start(stack.use(await S3Server.start())))
  const link = await linkTo(server.port, stack)
  const subject = icebergSink(pipeline, 'iceberg-catalog', server.lake, { uri: urlOf(link) })
  return { link, server, subjects: [subject] }
}

export const searchSite: StartSite = async (_pipeline, stack) => {
  const server = stack.use(await new OpenSearchServer(await freePort()).start())
  const link = await linkTo(server.port, stack)
  const subject = {
    name: 'search-sink',
    config: {
      'connector.class': 'ElasticsearchSink',
      'connection.url': urlOf(link),
      topics: ORDERS,
    },
    async arrived() {
      const found = await server.request('GET', `${ORDERS}/_search?size=10000`)
      return Array.from(found.matchAll(/"_id":"(\d+)"/g), ([, id]) => Number(id))
    },
  }
  return { link, server, subjects: [subject] }
}

export const mirrorSite: StartSite = async ({ kafka }, stack) => {
  const link = stack.use(await Link.open())
  const server = await BrokerNode.withoutPeers('samsa', {})
  stack.defer(() => server.kill().then(() => server.remove()))
  link.leadTo(server.port)
  const direct = await server.addListener('DIRECT', 'PLAINTEXT')
  const linked = `127.0.0.1:${link.port}`
  server.configure({ 'advertised.listeners': `PLAINTEXT://${linked},DIRECT://${direct}` })
  await server.format()
  await server.start()
  const far = new Kafka({ bootstrapServers: direct })
  const flow = {
    'source.cluster.alias': 'far',
    'target.cluster.alias': 'near',
    'source.cluster.bootstrap.servers': linked,
    'target.cluster.bootstrap.servers': kafka.bootstrapServers,
    topics: 'items',
    'key.converter': 'ByteArrayConverter',
    'value.converter': 'ByteArrayConverter',
  }
  const records = {
    name: 'mirror-source',
    config: {
      ...flow,
      'connector.class': 'MirrorSource',
      'replication.factor': '1',
      'offset-syncs.topic.replication.factor': '1',
    },
    arrived: () => idsIn(kafka, 'far.items'),
  }
  const checkpoints = {
    name: 'mirror-checkpoints',
    config: {
      ...flow,
      'connector.class': 'MirrorCheckpoint',
      'checkpoints.topic.replication.factor': '1',
      'emit.checkpoints.interval.seconds': '2',
    },
    async arrived() {
      const near = new Kafka({ bootstrapServers: kafka.bootstrapServers })
      const [offset] = await translateOffsets(near, 'far', 'readers')
      return Array.from({ length: Number(offset?.metadata ?? 0) }).keys()
    },
  }
  async function write(ids: readonly number[]): Promise<void> {
    await using producer = far.producer()
    await using admin = far.admin()
    await Promise.all(ids.map((id) => producer.send({ topic: 'items', value: `{"id":${id}}` })))
    const offset = ids.at(-1)! + 1
    await admin.alterConsumerGroupOffsets('readers', [
      { topic: 'items', partition: 0, offset, metadata: `${offset}` },
    ])
  }
  return { link, server, subjects: [records, checkpoints], write }
}
