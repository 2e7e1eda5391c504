// MIT's Kerberos KDC from Debian, on loopback, with its database in a folder.
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { installFromDebian } from '../../harness/artifacts.ts'
import { mustRun, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { freePort } from '../../harness/nodes.ts'

export const REALM = 'SAMSA.TEST'
const PACKAGES = ['krb5-kdc', 'krb5-admin-server', 'krb5-user', 'libsasl2-modules-gssapi-mit']

/**
 * Writes `kafka.keytab` for `kafka/localhost`, `alice.keytab`, and the outdated `wrong.keytab` of
 * alice. The default cache has her ticket. `KRB5_CONFIG`, `KRB5_KDC_PROFILE` and `KRB5CCNAME` must
 * name `krb5.conf` and a cache in the folder.
 */
export async function startKdc(dir: string): Promise<Disposable> {
  if (!existsSync('/usr/sbin/kadmin.local')) await installFromDebian(...PACKAGES)
  const address = `127.0.0.1:${await freePort()}`
  const realm = [
    `kdc = ${address}`,
    `database_name = ${dir}/principals`,
    `key_stash_file = ${dir}/stash`,
  ]
  const lines = [
    [
      '[libdefaults]',
      `default_realm = ${REALM}`,
      'dns_canonicalize_hostname = false',
      'qualify_shortname = ""',
      'udp_preference_limit = 1',
    ],
    ['[kdcdefaults]', `kdc_listen = ${address}`, `kdc_tcp_listen = ${address}`],
    ['[realms]', `${REALM} = {`, ...realm, '}', ''],
  ]
  writeFileSync(join(dir, 'krb5.conf'), lines.flat().join('\n'))
  await mustRun('/usr/sbin/kdb5_util', ['create', '-s', '-P', 'master'])
  const commands = [
    ['addprinc -randkey kafka/localhost', 'ktadd -k kafka.keytab kafka/localhost'],
    ['addprinc -randkey alice', 'ktadd -k wrong.keytab alice', 'ktadd -k alice.keytab alice', ''],
  ]
  await mustRun('/usr/sbin/kadmin.local', [], { cwd: dir, stdin: commands.flat().join('\n') })
  const kdc = start('/usr/sbin/krb5kdc', ['-n'])
  await eventually(
    'the KDC responds',
    async () => void (await mustRun('kinit', ['-kt', join(dir, 'alice.keytab'), 'alice'])),
  )
  return { [Symbol.dispose]: () => void kdc.kill('SIGKILL') }
}
