// A real Prometheus scrapes a cluster, the lag monitor and Connect with the files of
// deploy/monitoring.
import assert from 'node:assert/strict'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { isAbsent } from '../../../packages/foundation/metrics/src/absent-metrics.ts'
import { repositoryDir } from '../../harness/artifacts.ts'
import { ConnectWorker } from '../../harness/connect-worker.ts'
import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import { condaPackage, Server } from '../../harness/servers/server.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { captureConfig } from '../cdc/setup.ts'

const read = (path: string): string => readFileSync(join(repositoryDir, path), 'utf8')
/** They need a SASL listener, a recent election or load, or a record that a queue has dropped. */
const OCCASIONAL =
  /memory_container|authentication|expired_connections|election_latency|partition_load_time|group_dropped|samsa_link_/
/** These nodes have no tiered storage. */
const TIERED = /remote(?!time)/

class Prometheus extends Server {
  /** By the default ports in prometheus.yml. */
  targets: Record<string, string[]> = {}

  async get<T>(path: string): Promise<T> {
    const { data, error } = JSON.parse(
      await (await fetch(`http://127.0.0.1:${this.port}/api/v1/${path}`)).text(),
    )
    return data ?? assert.fail(error)
  }

  async query(
    query: string,
  ): Promise<{ metric: Record<string, string>; value: [number, string] }[]> {
    return (await this.get<{ result: [] }>(`query?query=${encodeURIComponent(query)}`)).result
  }

  /** Pending and firing, without those that depend on the machine. */
  async alerts(): Promise<string[]> {
    const found = await this.query(
      'count by (alertname) (ALERTS{alertname!~".*(Disk|Overloaded).*"})',
    )
    return found.map(({ metric }) => metric['alertname']?.replace('Samsa', '') ?? '').sort()
  }

  protected async command() {
    const config = read('deploy/monitoring/prometheus.yml').replace(
      /\['127.0.0.1:(\d+)'\]/g,
      (_all, port: string) => JSON.stringify(this.targets[port]),
    )
    writeFileSync(join(this.dir, 'prometheus.yml'), config.replaceAll('15s', '4s'))
    writeFileSync(join(this.dir, 'alerts.yml'), read('deploy/monitoring/alerts.yml'))
    return {
      program: join(await condaPackage('prometheus', '2.34.0'), 'bin/prometheus'),
      args: [`--web.listen-address=127.0.0.1:${this.port}`],
    }
  }

  protected async probe(): Promise<void> {
    await this.query('up')
  }
}

export const prometheus: Suite = {
  name: 'prometheus',
  title: 'every panel has data, the reference is true, and alerts follow real failures',
  ownNode: true,
  async run({ node, log }) {
    await using running = new AsyncDisposableStack()
    const address = async (): Promise<string> => `127.0.0.1:${await freePort()}`
    const [first, second, lag] = [await address(), await address(), await address()]
    node.configure({ 'http.listener': first, 'monitor.listener': lag })
    await node.format()
    await node.start()
    // Before the second broker joins, so that the internal topics survive its end.
    const worker = running.use(await ConnectWorker.start('samsa', node.bootstrap))
    const other = running.adopt(await startBroker(node, second), (started) => started.kill())
    const kafka = running.use(new Kafka({ bootstrapServers: node.bootstrap }))
    await createTraffic(kafka, worker)
    const database = running.use(await Database.start('postgresql'))
    await worker.put('capture', captureConfig(database, node.bootstrap, 'capture'))
    const server = running.use(new Prometheus(await freePort()))
    server.targets = { 9404: [first, second], 8000: [lag], 8083: [new URL(worker.url).host] }
    await server.start()

    await checkPanels(server, log)
    await checkNames(server, log)
    log.equal(
      'replicas count once',
      (await server.query('sum(kafka_cluster_partition_replicascount{topic="both"})'))[0]?.value[1],
      '2',
    )
    await eventually(
      'a healthy cluster has no alert',
      async () => void assert.deepEqual(await server.alerts(), []),
      60_000,
    )

    await kafka
      .admin()
      .alterConsumerGroupOffsets('late', [{ topic: 'both', partition: 0, offset: 0 }])
    await worker.put('sink', {
      'connector.class': 'FileStreamSink',
      topics: 'both',
      file: worker.dir,
    })
    await other.kill()
    await database.kill()
    const expected = [
      'BrokerFenced',
      'CaptureFarBehind',
      'ConnectorTaskFailed',
      'ConnectorWarns',
      'GroupFarBehind',
      'OfflinePartitions',
      'TargetDown',
      'UnderMinIsr',
      'UnderReplicated',
    ]
    await eventually(
      'the failures raise alerts',
      async () => void assert.partialDeepStrictEqual(await server.alerts(), expected),
      120_000,
    )
    log.note(`raised: ${(await server.alerts()).join(', ')}`)
  },
}

async function startBroker(
  { controllerAddress }: BrokerNode,
  metricsAddress: string,
): Promise<BrokerNode> {
  const broker = await BrokerNode.prepare('samsa')
  broker.configure({
    'process.roles': 'broker',
    'node.id': '2',
    'controller.quorum.bootstrap.servers': controllerAddress,
    listeners: `PLAINTEXT://${broker.bootstrap}`,
    'advertised.listeners': undefined,
    'http.listener': metricsAddress,
  })
  await broker.format([])
  await broker.start()
  return broker
}

async function createTraffic(kafka: Kafka, worker: ConnectWorker): Promise<void> {
  const both = {
    name: 'both',
    assignments: new Map([[0, [1, 2]]]),
    configs: { 'min.insync.replicas': '2' },
  }
  ;(
    await kafka.admin().createTopics([both, { name: 'second', assignments: new Map([[0, [2]]]) }])
  ).all()
  await kafka.producer().send({ topic: 'both', value: null, timestampMs: Date.now() - 3_600_000 })
  await kafka.admin().describeTopics(['missing'])
  writeFileSync(join(worker.dir, 'in.txt'), 'line\n')
  await worker.put('source', {
    'connector.class': 'FileStreamSource',
    topic: 'both',
    file: join(worker.dir, 'in.txt'),
  })
  await worker.put('sink', {
    'connector.class': 'FileStreamSink',
    topics: 'both',
    file: join(worker.dir, 'out.txt'),
  })
}

async function checkPanels(server: Prometheus, log: Transcript): Promise<void> {
  for (const path of globSync('deploy/monitoring/*.json', { cwd: repositoryDir })) {
    const text = read(path)
    const {
      panels,
    }: { panels: { title: string; targets: [{ expr: string; legendFormat?: string }] }[] } =
      JSON.parse(text)
    for (const { title, targets } of panels) {
      const [{ expr, legendFormat = '' }] = targets
      const hasData = async (): Promise<undefined> => {
        const job =
          (await server.query(/label_values\((\w+), job/.exec(text)?.[1] ?? ''))[0]?.metric[
            'job'
          ] ?? assert.fail('no job')
        const [series] = await server.query(
          expr
            .replaceAll('$job', job)
            .replaceAll('$instance', '.*')
            .replaceAll('$__rate_interval', '1m'),
        )
        assert.ok(
          series && (legendFormat.match(/\w+/g) ?? []).every((label) => label in series.metric),
          expr,
        )
      }
      await eventually(`${title} has data`, hasData, 60_000)
    }
    log.note(`${path}: ${panels.length} panels have data`)
  }
}

async function checkNames(server: Prometheus, log: Transcript): Promise<void> {
  const scraped = await server.get<string[]>('label/__name__/values')
  const missing = (text: string): string[] =>
    (text.match(/\b(kafka|samsa|burrow)_\w+/g) ?? []).filter(
      (name) =>
        !scraped.includes(name) &&
        !scraped.includes(`${name}_info`) &&
        !OCCASIONAL.test(name) &&
        !TIERED.test(name),
    )
  log.equal('missing for alerts', missing(read('deploy/monitoring/alerts.yml')), [])
  log.equal(
    'missing from the reference',
    missing(read('docs/reference/metrics.md').replace(/## What Samsa lacks.*/s, '')),
    [],
  )
  log.equal(
    'listed as absent',
    scraped.filter((name) => !name.startsWith('kafka_connect') && isAbsent(name)),
    [],
  )
}
