import { appendFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, readClientFile } from '@samsa/client'
import { STANDARD_AUTHORIZER } from '@samsa/config'
import { eventually } from '../../harness/eventually.ts'
import { GuideShell } from '../../harness/guide.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import type { Suite } from '../../harness/suite.ts'

const SECURITY = 'samsa-cluster/security'
const TICKS = JSON.stringify({
  'connector.class': 'Datagen',
  'kafka.topic': 'ticks',
  quickstart: 'users',
  iterations: '1',
})

const securedCluster: Suite = {
  name: 'platform-secured-cluster',
  title:
    'two of three secured brokers host services, which forward requests and need no more than their own permissions',
  ownNode: true,
  async run({ log }) {
    await using shell = new GuideShell(log)
    await shell.run('samsa cluster start --brokers 3 --port 0 --detach')
    const hosts = []
    for (const id of [1, 2]) {
      const [registry, connect] = [await freePort(), await freePort()]
      const settings = [
        `registry.listener=${registry}`,
        `connect.listener=${connect}`,
        'connect.group.id=pipes',
      ]
      const balancer = ['enable=true', 'interval.ms=1000', 'cooldown.ms=0', 'grace.ms=1000'].map(
        (setting) => `balance.${setting}`,
      )
      appendFileSync(
        join(shell.dir, `samsa-cluster/broker-${id}/server.properties`),
        `${[...settings, ...balancer].join('\n')}\n`,
      )
      hosts.push({
        id,
        registry: `https://127.0.0.1:${registry}`,
        connect: `https://127.0.0.1:${connect}`,
      })
    }
    await shell.run(
      'samsa secure',
      `export SAMSA_COMMAND_CONFIG=${SECURITY}/admin.properties`,
      'samsa topics create ticks',
    )
    const adminFile = join(shell.dir, SECURITY, 'admin.properties')
    const password = /password="([^"]+)/.exec(readFileSync(adminFile, 'utf8'))?.[1]
    const curl = `curl -sS --fail-with-body --cacert ${SECURITY}/ca.pem -u admin:${password} -H content-type:application/json`
    // One of the two does not lead.
    for (const { id, registry, connect } of hosts) {
      await shell.run(
        `${curl} ${registry}/subjects/s${id}/versions -d '${JSON.stringify({ schema: '"int"' })}'`,
      )
      await shell.run(`${curl} -X PUT ${connect}/connectors/c${id}/config -d '${TICKS}'`)
    }
    await shell.run(
      'samsa consume ticks --from-beginning -n 2',
      'samsa users create app --out app.properties',
      "samsa access grant app owner '*'",
    )
    log.equal(
      'what a wildcard shows',
      (await shell.run('samsa topics list --command-config app.properties')).trim(),
      'ticks',
    )

    await using kafka = new Kafka(readClientFile(adminFile))
    const admin = kafka.admin()
    await admin.createTopics([
      {
        name: 'skewed',
        assignments: new Map(Array.from({ length: 12 }, (_, partition) => [partition, [1]])),
      },
    ])
    await eventually('the balancer has moved a replica', async () => {
      const { partitions } = (await admin.describeTopics(['skewed'])).one('skewed')
      return partitions.every(({ leaderId }) => leaderId === 1) ? 'broker 1 leads all' : undefined
    })
    log.equal(
      'denials of services',
      await shell.run("cat samsa-cluster/*/server.log | sed -n '/denied.*Service:/p'"),
      '',
    )
  },
}

const exposed: Suite = {
  name: 'exposed-services',
  title:
    'samsa doctor names the ACLs that expose a registry and a Connect worker which run by themselves',
  ownNode: true,
  async run({ target, log }) {
    const settings = {
      'authorizer.class.name': STANDARD_AUTHORIZER,
      'super.users': 'User:ANONYMOUS',
      'registry.listener': '',
    }
    await using running = new AsyncDisposableStack()
    const node = running.adopt(
      await BrokerNode.start(target, { settings, cheapJvm: true }),
      (started) => started.kill().then(() => started.remove()),
    )
    const [registry, worker] = [running.use(new SamsaProcess()), running.use(new SamsaProcess())]
    const [cluster, port] = [['-b', node.bootstrap], String(await freePort())]
    await registry.start(['registry', 'start', '--port', port, ...cluster], new RegExp(port))
    await registry.serves(`http://127.0.0.1:${port}/v1/metadata/leader`, /http/)
    await worker.start(
      ['connect', 'start', '--group', 'fleet', '--port', '0', ...cluster],
      /Kafka Connect started/,
    )
    for (const grant of [
      'wide reader *',
      'near writer fleet*',
      'named owner _schemas',
      'curious viewer *',
      'shop owner shop.*',
    ])
      await worker.run('access', 'grant', ...grant.split(' '), ...cluster)
    if (target === 'samsa') {
      const { stdout: before } = await worker.run('doctor', ...cluster)
      log.check('services reserve their own state', !before.includes('exposes'), before)
      const topics = ['_schemas', 'fleet-configs', 'fleet-offsets', 'fleet-status']
      const names = [
        ...topics.map((name) => `topic:${name}`),
        'group:fleet',
        'group:schema-registry',
      ]
      await worker.run('access', 'release', ...names, ...cluster)
    }
    const { stdout } = await worker.run('doctor', ...cluster)
    const found = Array.from(
      stdout.matchAll(/ALLOW (.*) from . exposes.*: (.*)\./g),
      ([, acl, names]) => `${acl} ${names}`,
    )
    log.check('doctor finds ACLs', found.length > 0, stdout)
    log.equal('the ACLs', found.sort(), [
      'User:near Write on Topic:PREFIXED:fleet fleet-configs, fleet-offsets, fleet-status',
      'User:wide Read on Group:LITERAL:* fleet, schema-registry',
      'User:wide Read on Topic:LITERAL:* _schemas, fleet-configs, fleet-offsets, fleet-status',
    ])
  },
}

export const servicePermissionSuites: readonly Suite[] = [securedCluster, exposed]
