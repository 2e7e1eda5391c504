// The Dockerfile and the compose files in Docker. kcat is the client outside the containers.
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDir, installFromDebian, kcat } from '../../harness/artifacts.ts'
import { eventually } from '../../harness/eventually.ts'
import { readBlocks } from '../../harness/guide.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { installDocker, shell, startDocker } from './docker.ts'
import { buildImage } from './image-build.ts'

const TARBALL = join(cacheDir, 'image.tar')
const CLUSTER = 'docker compose -f deploy/compose-cluster/compose.yaml'
/** Prints the peers of `samsa` that are not installed. It has its own build of Koffi. */
const MISSING_PEERS = `Object.keys(require("./samsa/package.json").peerDependencies)
  .filter((name) => name !== "koffi" && !fs.existsSync(name)).join()`

const produce = (value: string, port = 9092): Promise<string> =>
  shell(`echo ${value} | kcat -P -b localhost:${port} -t orders -p 0 -X enable.idempotence=true`)
const consume = (port = 9092): Promise<string> =>
  shell(`kcat -C -b localhost:${port} -t orders -p 0 -e -f '%s '`)
const follow = (heading: string): Promise<string> =>
  shell(readBlocks('operate/docker.md', heading).join('\n'))

export const containerImage: Suite = {
  name: 'image',
  title: "docs/operate/docker.md, and compose files for Apache Kafka's and Confluent's images",
  ownNode: true,
  async isolateAfter() {
    await kcat()
    await installDocker()
    if (!existsSync('/usr/share/java/zookeeper.jar')) await installFromDebian('libzookeeper-java')
    rmSync(TARBALL, { force: true })
    await buildImage(`docker-archive:${TARBALL}:samsa:latest`)
  },
  async run({ log }) {
    await startDocker()
    await shell(`docker load -i '${TARBALL}'`)
    log.note(await shell("docker images samsa --format 'the image has {{.Size}}'"))
    const others = [...['apache', 'confluent'].map(writtenFor), withZooKeeper]
    for (const scene of [withoutPrivileges, oneNode, securedNode, threeNodes, ...others]) {
      try {
        await scene(log)
      } catch (error) {
        const logs = await shell('docker ps -aq | xargs -rn 1 docker logs --tail 15 2>&1')
        log.check(String(error), false, logs)
      }
      await shell('docker ps -aq | xargs -r docker rm --force --volumes')
    }
  },
}

async function withoutPrivileges(log: Transcript): Promise<void> {
  const state = (field: string) => shell(`docker inspect -f '{{.State.${field}}}' samsa`)
  const inside = (command: string) => shell(`docker exec samsa ${command}`)
  await follow('Without Compose')
  await eventually(
    'the container is healthy',
    async () => ((await state('Health.Status')) === 'healthy' ? undefined : 'it is not'),
    120_000,
  )
  await produce('first')
  log.equal('the records', await consume(), 'first')
  const status = await inside('cat /proc/1/status')
  log.check('no root and no capabilities', /Uid:\t1000\t[^]*CapEff:\t0+\n/.test(status), status)
  log.check('process 1 uses ISA-L', (await inside('cat /proc/1/maps')).includes('libisal'))
  await inside('samsa cluster probe')
  const peers = `docker exec -w /opt/samsa/node_modules samsa node -p '${MISSING_PEERS}'`
  log.equal('missing peers', await shell(peers), '')
  await shell('docker stop samsa')
  log.equal('the exit code after SIGTERM', await state('ExitCode'), '0')
  await shell('docker cp samsa:/var/lib/kafka/data/.kafka_cleanshutdown -')
  const output = await shell('docker logs samsa 2>&1')
  log.check('the log has no warning', !/WARN|ERROR/.test(output), output)
}

async function oneNode(log: Transcript): Promise<void> {
  const inside = 'docker compose exec -T samsa'
  await follow('One node')
  await survivesRecreation(log, 'docker compose')
  for (const [command, expected] of [
    ['curl -fsS localhost:8080', /<html/],
    ['curl -fsS localhost:8083/connector-plugins', /Iceberg/],
    [`${inside} curl -fsS samsa:8081/subjects`, /^\[\]$/],
    [`${inside} samsa sql 'select count(*) * 111 from orders'`, /222/],
  ] as const) {
    const output = await shell(command)
    log.check(command, expected.test(output), output)
  }
}

async function securedNode(log: Transcript): Promise<void> {
  const compose = 'docker compose -f deploy/compose-secured/compose.yaml'
  const file = 'deploy/compose-secured/admin.properties'
  try {
    await follow('A secured node')
    await shell(`${compose} down && ${compose} up --wait`)
    const topics = await shell(`node_modules/.bin/samsa topics list --command-config ${file}`)
    log.check('the admin keeps the password and the topic', topics.includes('orders'), topics)
  } finally {
    await shell(`rm -f ${file}`)
  }
  const status = await shell(
    "curl -ks -o /dev/null -w '%{http_code}' https://localhost:8081/subjects",
  )
  log.equal('the registry without a password', status, '401')
}

async function threeNodes(log: Transcript): Promise<void> {
  await follow('Three nodes')
  await produce('first')
  await shell(`${CLUSTER} kill samsa-1`)
  await produce('second', 9192)
  log.equal('the records without a node', await consume(9292), 'first second')
}

function composeFor(name: string): string {
  return `docker compose -p ${name} -f tests/e2e/production/compose/${name}.yaml`
}

function writtenFor(name: string): (log: Transcript) => Promise<void> {
  return (log) => survivesRecreation(log, composeFor(name))
}

async function withZooKeeper(log: Transcript): Promise<void> {
  const compose = composeFor('zookeeper')
  process.env['JAVA_FOLDER'] = await shell('dirname "$(dirname "$(realpath "$(which java)")")"')
  await survivesRecreation(log, compose)
  const output = await shell(`! timeout 60 ${compose} run --rm -T second 2>&1`)
  log.check('a second broker fails', output.includes('another broker (broker.id=1)'), output)
  await shell(`${compose} up --wait --force-recreate --no-deps kafka`)
  log.equal('the first broker restarts', await consume(), 'first second')
}

async function survivesRecreation(log: Transcript, compose: string): Promise<void> {
  await shell(`${compose} config --quiet && ${compose} up --wait`)
  await produce('first')
  await shell(`${compose} down && ${compose} up --wait`)
  await produce('second')
  log.equal(`the records of ${compose}`, await consume(), 'first second')
}
