// The commands of docs/operate/terraform.md.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { repositoryDir } from '../../harness/artifacts.ts'
import { readBlocks } from '../../harness/guide.ts'
import { condaPackage } from '../../harness/servers/server.ts'
import type { Transcript } from '../../harness/suite.ts'
import { entity } from './chart-scenes.ts'
import { field, untilCondition, userConfig } from './cluster-clients.ts'
import { apply, attempt, shell, WORK } from './kubernetes-cluster.ts'

const ROOT = join(WORK, 'terraform')
const APPLY = 'tofu apply -auto-approve'

const section = (heading: string): Promise<string> =>
  shell(readBlocks('operate/terraform.md', heading).join('\n'), ROOT)

export function installOpenTofu(): Promise<string> {
  return condaPackage('opentofu', '1.11.5', 'terraform-provider-helm=3.1.2')
}

export async function terraformModule(log: Transcript): Promise<void> {
  await prepare()
  await shell('tofu fmt -check -diff deploy/terraform')
  await section('Deploy')
  await shell('kubectl config set-context --current --namespace kafka')
  const servers = await shell('tofu output -json bootstrap_servers', ROOT)
  const listener = await field('kafka/shop', '{.status.listeners[0].bootstrapServers}')
  log.equal('the output is the address in the status', JSON.parse(servers), { clients: listener })
  log.equal(
    "the chart's default does not come back",
    await field('kafka/shop', '{.spec.canary}'),
    '',
  )
  log.equal('a second plan is empty', (await attempt('tofu plan -detailed-exitcode', ROOT)).code, 0)
  {
    await using admin = await connectAsAdmin()
    await admin.admin().createTopics([{ name: 'orders', partitions: 1 }])
    await admin.producer().send({ topic: 'orders', value: 'tea' })
  }

  for (const [edit, error] of [
    ['s/authentication/authentcation/', 'listeners[0].authentcation'],
    ['s/operator = /cluster = { spec = {} }, &/', 'Give either'],
    ['s/operator = /cluster = { enabled = false }, &/', 'has no effect'],
  ] as const) {
    const { stderr } = await attempt(`sed -i.good '${edit}' main.tf && ${APPLY}`, ROOT)
    log.check(`the apply fails after ${edit}`, stderr.includes(error), stderr)
    await shell('mv main.tf.good main.tf', ROOT)
  }
  const { stderr } = await attempt(`sed -i s/persistent-claim/disk/ main.tf && ${APPLY}`, ROOT)
  log.check('an invalid spec fails the apply', stderr.includes('Unsupported value'), stderr)
  await shell(
    `sed -i 's/"disk"/"persistent-claim"/; s/= 72/= 48/; /image_repository/a image_tag = "next"' main.tf
     ${APPLY}`,
    ROOT,
  )
  await untilCondition('kafka/shop', /^Ready/)
  const pod = await shell('kubectl get pod/shop-node-0 -o yaml')
  for (const text of [`${process.env['REPOSITORY']}:next`, 'log.retention.hours=48'])
    log.check(`the node has ${text}`, pod.includes(text), pod)

  await section('Change and destroy')
  await shell('kubectl wait --for=delete pod/shop-node-0 --timeout=5m')
  log.equal(
    'what destroy leaves',
    await shell('kubectl get kafkas,deployments,pvc -o name'),
    'persistentvolumeclaim/data-shop-node-0',
  )
  await shell(APPLY, ROOT)
  await untilCondition('kafka/shop', /^Ready/)
  await using admin = await connectAsAdmin()
  const topics = (await admin.admin().listTopics()).map(({ name }) => name)
  log.check('the next apply continues on the volume', topics.includes('orders'), topics.join())
}

async function connectAsAdmin(): Promise<Kafka> {
  await apply(entity('KafkaUser', 'admin', { authentication: { type: 'scram-sha-512' } }))
  await untilCondition('kafkauser/admin', /^Ready/)
  return new Kafka(await userConfig('admin'))
}

/** The provider comes from a folder instead of OpenTofu's registry. */
async function prepare(): Promise<void> {
  const prefix = await installOpenTofu()
  const mirror = join(ROOT, 'mirror')
  mkdirSync(mirror, { recursive: true })
  cpSync(join(prefix, 'plugins/registry.terraform.io'), join(mirror, 'registry.opentofu.org'), {
    recursive: true,
  })
  cpSync(join(repositoryDir, 'deploy'), join(ROOT, 'deploy'), { recursive: true })
  const settings = join(ROOT, 'tofurc')
  writeFileSync(settings, `provider_installation {\n filesystem_mirror { path = "${mirror}" }\n}\n`)
  Object.assign(process.env, {
    PATH: `${join(prefix, 'bin')}:${process.env['PATH']}`,
    TF_CLI_CONFIG_FILE: settings,
    TF_CLI_ARGS: '-no-color',
    TF_VAR_repository: process.env['REPOSITORY'],
    TF_VAR_kubeconfig: process.env['KUBECONFIG'],
  })
}
