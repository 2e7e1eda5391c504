// An instance of a job's topology, with routes that control it and read its stores.
import { createPlainApp, HttpServer, jsonReply, plainRoute } from '@samsa/http'
import type { Logger, World } from '@samsa/ports'
import { serve } from '@samsa/service-kit'
import { present } from '@samsa/stdx'
import { KafkaStreams, QueryableStores } from '@samsa/streams'
import type { Query as StoreQuery } from '@samsa/streams'
import type { Job, Query } from './job.ts'
import type { Item } from './topologies.ts'

interface Machine {
  readonly world: World
  readonly bootstrapServers: string
  readonly stateDir: string
  readonly logger: Logger
  readonly host: string
  readonly port: number
}

/** Rejects when the instance fails. */
export async function serveTopology(job: Job, { host, port, ...machine }: Machine): Promise<void> {
  const { clock, network } = machine.world
  const streams = new KafkaStreams(present(job.topology, 'the job has a topology'), {
    ...machine,
    applicationId: job.id,
    ...job.config,
  })
  const route = (name: string, act: () => unknown) =>
    plainRoute(`GET /${name}`, {
      summary: name,
      handle: async () => jsonReply((await act()) ?? {}),
    })
  const routes = [
    route('info', () => streams.state()),
    route('pause', () => streams.pause()),
    route('resume', () => streams.resume()),
    ...job.queries.map((query) => route(query.name, () => readStore(streams, query))),
  ]
  const server = new HttpServer(clock, createPlainApp(job.id, routes))
  await serve(
    () => ({
      accept: (connection) => server.accept(connection),
      close: async () => server.close(),
    }),
    { network, address: { scheme: 'http', host, port } },
  )
  await streams.start()
  await streams.stopped()
}

async function readStore(streams: KafkaStreams, { name, window }: Query): Promise<object[]> {
  const read = async <Row>(query: StoreQuery<Row[]>): Promise<Row[]> =>
    (await streams.query(query)).partitions.flatMap((partition) =>
      partition.isSuccess && partition.isActive ? partition.result : [],
    )
  if (window === undefined) {
    const rows = await read(QueryableStores.keyValue<number, Item>(name).range())
    return rows.map(({ key, value }) => ({ K: key, ...value }))
  }
  const kind = window.type === 'SESSION' ? 'session' : 'window'
  const rows = await read(QueryableStores[kind]<number, Item>(name).range())
  return rows.map(({ key, value }) => ({ K: key.key, W: key.start, E: key.end, ...value }))
}
