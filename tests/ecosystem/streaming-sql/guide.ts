import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { programsDir, repositoryDir } from '../../harness/artifacts.ts'
import { eventually } from '../../harness/eventually.ts'
import { GuideShell } from '../../harness/guide.ts'
import { freePort } from '../../harness/nodes.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'

/** A file, whose first line has its name, or commands with the end of their output. */
const BLOCK = /^```(sh|sql|ts)\n([^]*?)^```\n(?:\n```text\n([^]*?)^```)?/gm

export const streamingSqlGuide: Suite = {
  name: 'guide-streaming-sql',
  title:
    'The commands and programs of docs/develop/streaming-sql.md and sql-client.md, with TLS, authentication and ACLs',
  ownNode: true,
  async run({ log }) {
    await using node = new SamsaProcess()
    await using shell = new GuideShell(log)
    const [clients, controller, nodes] = [await freePort(), await freePort(), await freePort()].map(
      (port) => `127.0.0.1:${port}`,
    )
    await node.run('secure')
    await node.start([
      'start',
      '--without',
      'console,connect,monitor,gateway',
      '--override',
      `listeners=CLIENTS://${clients},CONTROLLER://${controller},NODES://${nodes}`,
      `controller.quorum.bootstrap.servers=${controller}`,
      ...['registry', 'sql', 'http'].map((name) => `${name}.listener=0`),
    ])
    const security = join(node.dir, 'samsa-security')
    const admin = readFileSync(join(security, 'admin.properties'), 'utf8')
    const url = node.row('SQL')
    const withPassword = url.replace('//', `//admin:${/password="?([^"\s]+)/.exec(admin)?.[1]}@`)
    symlinkSync(join(repositoryDir, 'node_modules'), join(shell.dir, 'node_modules'))
    writeFileSync(join(shell.dir, 'package.json'), '{ "type": "module" }')
    await shell.run(
      `export SAMSA_BOOTSTRAP_SERVERS=${clients} SAMSA_COMMAND_CONFIG=${security}/admin.properties SAMSA_SQL_URL=${url} SQL_URL=${withPassword} NODE_EXTRA_CA_CERTS=${security}/ca.pem`,
    )
    for (const page of ['streaming-sql', 'sql-client']) await follow(page, shell, log)

    for (const version of ['1.1', '2']) {
      const curl = `curl -s --http${version} --cacert $NODE_EXTRA_CA_CERTS -o /dev/null -w '%{http_version} %{http_code} '`
      log.equal(
        `HTTP/${version} with TLS, with and without a password`,
        await shell.run(`${curl} $SQL_URL/info; ${curl} $SAMSA_SQL_URL/info`),
        `${version} 200 ${version} 401 `,
      )
    }
    // The prompt expects a query of this stream to stay empty, so its row must be written before.
    await shell.run('samsa sql --from earliest "SELECT * FROM large_orders EMIT CHANGES LIMIT 1"')
    await shell.run(`python3 ${join(programsDir, 'python/sql_prompt.py')} samsa sql`)
    await shell.run('samsa users create guest --out guest.properties')
    await shell.rejects(
      'samsa sql --command-config guest.properties "SELECT * FROM totals EMIT CHANGES"',
      /TOTALS/,
    )
    log.equal('the exit code and warnings', [await node.stop(), node.complaints], [0, []])
  },
}

async function follow(page: string, shell: GuideShell, log: Transcript): Promise<void> {
  const text = readFileSync(join(repositoryDir, `docs/develop/${page}.md`), 'utf8')
  for (const [, language, block = '', expected = ''] of text.matchAll(BLOCK)) {
    const obstacle = async (): Promise<string | undefined> => {
      const { code, stdout } = await shell.attempt(block)
      return code === 0 && stdout.endsWith(expected) ? undefined : stdout
    }
    if (language !== 'sh') writeFileSync(join(shell.dir, block.split(/\s/)[1] ?? ''), block)
    // The query of a table needs a moment.
    else if (block.includes('FROM totals')) await eventually(block, obstacle, 90_000)
    else log.equal(block, await obstacle(), undefined)
  }
}
