// node keystore-program.ts PROJECT_OF_CLIENT: an installed client reads keystores, whose readers are
// bundled and minified.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'

import { root } from '../command.ts'

const { Kafka }: typeof import('@samsa/client') = createRequire(`${process.argv[2]}/`)(
  '@samsa/client',
)

async function connectWith(file: string, password: string): Promise<void> {
  await using kafka = new Kafka({
    bootstrapServers: '127.0.0.1:1',
    securityProtocol: 'SSL',
    sslKeystoreLocation: `${root}packages/foundation/node-runtime/src/tls/testdata/${file}`,
    sslKeystorePassword: password,
    sslKeyPassword: 'key-secret',
  })
  await kafka.admin({ requestTimeoutMs: 100, defaultApiTimeoutMs: 200 }).listTopics()
}

for (const file of ['rsa-keytool.jks', 'ec-keytool.jks', 'rsa-keytool.p12', 'rsa-legacy.p12']) {
  await assert.rejects(connectWith(file, 'other'), /the password is wrong/, file)
  await assert.rejects(connectWith(file, 'secret'), /ECONNREFUSED/, file)
}
