import { Session } from '../../../packages/connect/connect-jdbc/src/databases/session.ts'
import { Rig } from '../../../packages/connect/connect-jdbc/test/rig.ts'
import { Database } from '../../harness/databases.ts'
import { Link } from '../../harness/link.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'

function openSession(url: string, user: string): Session {
  const options = { url, user, password: null, retries: 1, retryDelayMs: 0, readOnly: false }
  return new Session(options, new Rig(url).context({}))
}

async function slowStatement(server: Database, log: Transcript): Promise<void> {
  await using session = openSession(server.jdbcUrl, server.user)
  let attempts = 0
  await session.run((database) => {
    attempts++
    return database.query(`SELECT ${server.kind === 'postgresql' ? 'pg_sleep' : 'sleep'}(25)`)
  })
  log.equal(`${server.kind}: the attempts of a slow statement`, attempts, 1)
}

/** The second attempt needs the lock that the server still holds for the first. */
async function lostTransaction(server: Database, log: Transcript): Promise<void> {
  await server.query('CREATE TABLE t (id int PRIMARY KEY)')
  using link = await Link.open()
  link.leadTo(server.port)
  const url = server.jdbcUrl.replace(`:${server.port}`, `:${link.port}`)
  await using session = openSession(url, server.user)
  let attempts = 0
  await session.run(async (database) => {
    await database.query('BEGIN')
    await database.query('INSERT INTO t VALUES (1)')
    if (++attempts === 1) link.blackhole(true)
    link.mend()
    await database.query('COMMIT')
  })
  const rows = await server.value('SELECT count(*) FROM t')
  log.equal(`${server.kind}: attempts and rows after a silence`, [attempts, rows], [2, '1'])
}

export const jdbcSilence: Suite = {
  name: 'jdbc-silence',
  title: 'The JDBC connectors tell a slow database from a silent one',
  ownNode: true,
  async run({ log }) {
    const runs = (['postgresql', 'mariadb', 'mysql'] as const).map(async (kind) => {
      await using server = await Database.start(kind)
      await Promise.all([slowStatement(server, log), lostTransaction(server, log)])
    })
    await Promise.all(runs)
  },
}
