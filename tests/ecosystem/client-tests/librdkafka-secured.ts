// The tests of librdkafka that need a listener with TLS or SASL.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { mustRun } from '../../harness/children.ts'
import { Cluster } from '../../harness/cluster.ts'
import { Link } from '../../harness/link.ts'
import type { Target } from '../../harness/nodes.ts'
import { kafkaVersion } from '../../harness/release.ts'
import type { Suite } from '../../harness/suite.ts'
import { SCRAM_USERS, scramSettings } from '../../conformance/authentication/site.ts'
import { build, runTest, SHARE_SOURCES, testsDirOf } from './librdkafka.ts'
import { checkResults } from './verdict.ts'
import type { TestResult } from './verdict.ts'

/**
 * 0097 verifies certificates in each format, 0135 changes the password of a client, and 0142 logs
 * in again while it produces.
 */
const TESTS = ['0097', '0135', '0142']

const settings = {
  ...scramSettings,
  'connections.max.reauth.ms': '10000',
  // librdkafka can close a connection during this delay, and 0142 then misses the rejection.
  'connection.failed.authentication.delay.ms': '0',
  'num.partitions': '4',
  'ssl.client.auth': 'required',
  // 0097 expects the alerts of this version.
  'ssl.enabled.protocols': 'TLSv1.2',
  'ssl.keystore.type': 'PEM',
  'ssl.truststore.type': 'PEM',
}

/** Writes the files of node and client, and returns the variables by which 0097 finds them. */
async function writeCertificates(dir: string): Promise<NodeJS.ProcessEnv> {
  const validity = { nowMs: Date.now(), days: 1 }
  const ca = await createCa({ subject: 'CN=authority', ...validity })
  const node = await issueCertificate(ca, {
    subject: 'CN=node',
    hosts: ['localhost'],
    ...validity,
  })
  const client = await issueCertificate(ca, { subject: 'CN=client', hosts: [], ...validity })
  const texts = {
    ca: ca.certificate,
    node: `${node.key}\n${node.certificate}`,
    priv: client.key,
    pub: client.certificate,
  }
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(dir, `${name}.pem`), text)
  const script = `
    openssl x509 -in ca.pem -outform DER -out ca.der
    openssl x509 -in pub.pem -outform DER -out pub.der
    openssl pkey -in priv.pem -outform DER -out priv.der
    openssl pkcs12 -export -in pub.pem -inkey priv.pem -certfile ca.pem -passout pass:secret -out client.p12`
  await mustRun('sh', ['-ec', script], { cwd: dir })
  const files = ['ca', 'pub', 'priv'].flatMap((name) =>
    ['pem', 'der'].map((end) => [`SSL_${name}_${end}`, `${dir}/${name}.${end}`]),
  )
  return {
    ...Object.fromEntries(files),
    SSL_all_cas_pem: `${dir}/ca.pem`,
    SSL_pkcs: `${dir}/client.p12`,
    SSL_password: 'secret',
  }
}

async function runTests(target: Target, only: readonly string[] = TESTS): Promise<TestResult[]> {
  const members = [{ target }, { target, roles: 'broker' }, { target, roles: 'broker' }] as const
  await using cluster = await Cluster.prepare(members, { settings, formatFlags: SCRAM_USERS })
  const { dir } = cluster.node(1)
  const certificates = await writeCertificates(dir)
  const addresses: [string, string][] = []
  for (const node of cluster.nodes) {
    node.configure({
      'ssl.keystore.location': `${dir}/node.pem`,
      'ssl.truststore.location': `${dir}/ca.pem`,
    })
    addresses.push([
      await node.addListener('SSL', 'SSL'),
      await node.addListener('LOGIN', 'SASL_PLAINTEXT'),
    ])
  }
  // librdkafka reports a handshake that fails within its first SSL_connect as an error of the
  // transport, which 0097 rejects. On a busy machine a node can respond before that call returns.
  using link = await Link.open()
  link.leadTo(Number(addresses[0]?.[0].split(':')[1]))
  link.delayFirstResponses(250)
  const tls = `bootstrap.servers=localhost:${link.port}
    security.protocol=ssl
    ssl.ca.location=${dir}/ca.pem
    ssl.certificate.location=${dir}/pub.pem
    ssl.key.location=${dir}/priv.pem
    ssl.key.password=secret`
  // Without a limit, the handshake of a busy machine waits behind Produce requests until the
  // session has ended. A new bootstrap closes the coordinator's connection, which 0142 takes for a
  // wrong error if the rejection of its password is still under way.
  const credentials = `bootstrap.servers=${addresses[0]?.[1]}
    security.protocol=sasl_plaintext
    sasl.mechanism=SCRAM-SHA-256
    sasl.username=alice
    sasl.password=secret
    max.in.flight=5
    metadata.recovery.strategy=none`
  await cluster.start()
  const env = {
    ...process.env,
    ...certificates,
    LD_LIBRARY_PATH: '../src:../src-cpp',
    KAFKA_PATH: dir,
    TEST_KAFKA_VERSION: kafkaVersion(),
  }
  return await Promise.all(
    only.map((name) => {
      const file = join(dir, `${name}.conf`)
      writeFileSync(
        file,
        `broker.address.family=v4\n${name === '0097' ? tls : credentials}\n`.replaceAll(
          /^ +/gm,
          '',
        ),
      )
      return runTest(testsDirOf(SHARE_SOURCES), name, [], {
        ...env,
        RDKAFKA_TEST_CONF: file,
        CI: 'true',
      })
    }),
  )
}

export const librdkafkaSecuredTests: Suite = {
  name: 'librdkafka-tests-secured',
  title: 'The tests of librdkafka for certificates, changed passwords and re-authentication',
  ownNode: true,
  async run(context) {
    await build(SHARE_SOURCES)
    await checkResults(context, runTests)
  },
}
