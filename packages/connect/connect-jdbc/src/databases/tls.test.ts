import assert from 'node:assert/strict'
import { test } from 'node:test'

import { parseAddress } from './address.ts'
import { withTlsMode } from './tls.ts'

/** The connections that are tried with a server at which each one fails. */
async function listAttempts(query: string, failure = 'no TLS'): Promise<string> {
  const address = parseAddress({ url: `jdbc:mysql://db/a?${query}`, user: null, password: null })
  assert.ok(address.product !== 'sqlite')
  const attempts: string[] = []
  await assert.rejects(
    withTlsMode(address, /no TLS/, async (tls) => {
      attempts.push(tls === undefined ? 'plain' : tls.rejectUnauthorized ? 'verified' : 'encrypted')
      throw new Error(failure)
    }),
  )
  return attempts.join()
}

test('a connection is never less secure than its URL says', async () => {
  const ca = encodeURIComponent(import.meta.filename)
  const queries = {
    plain: ['sslmode=disable', 'useSSL=false'],
    'encrypted,plain': ['', 'sslMode=PREFERRED'],
    encrypted: ['sslmode=require', 'sslMode=REQUIRED', 'ssl=false&sslMode=trust'],
    verified: [
      'useSSL=true',
      'sslmode=verify-ca',
      'sslMode=VERIFY_IDENTITY',
      `sslmode=require&sslrootcert=${ca}`,
      `sslmode=require&serverSslCert=${ca}`,
    ],
  }
  for (const [expected, list] of Object.entries(queries))
    for (const query of list) assert.equal(await listAttempts(query), expected, query)
  assert.equal(await listAttempts('', 'bad certificate'), 'encrypted')
  for (const query of ['requireSSL=true', 'verifyServerCertificate=true', 'channelBinding=require'])
    await assert.rejects(listAttempts(query), /is not supported/)
})
