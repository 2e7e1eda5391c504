import { readFileSync } from 'node:fs'
import { run } from '../../harness/children.ts'
import { BrokerNode } from '../../harness/nodes.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import type { Suite } from '../../harness/suite.ts'

export const gatewayGuide: Suite = {
  name: 'guide-gateway',
  title:
    'the shell commands of docs/develop/gateway.md and docs/develop/delayed-delivery.md, and a delayed record by POST that arrives by SSE',
  ownNode: true,
  async run({ log }) {
    await using samsa = new SamsaProcess()
    await samsa.start(['start', '--port', '0'])
    const url = samsa.row('Gateway')
    const expect = async (script: string, pattern: RegExp): Promise<void> => {
      const command = `samsa() { ${BrokerNode.samsa([]).join(' ')} "$@" -b ${samsa.row('Kafka')}; }`
      const { code, stdout, stderr } = await run(
        'sh',
        ['-ec', `${command}\n${script.replaceAll('http://127.0.0.1:8084', url)}`],
        {
          stopAt: /"value"/,
        },
      )
      const succeeded = code === 0 || stdout.includes('"value"')
      log.check(script, pattern.test(stdout) && succeeded, stdout + stderr)
    }
    const readBlocks = (page: string): string[] => {
      const text = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8')
      return Array.from(text.matchAll(/^```sh\n([^]*?)^```$/gm), ([, block = '']) => block)
    }
    await expect(
      readBlocks('develop/gateway.md').join('\n'),
      /"offset":0}[^]*id: 0:0\n.*"value":"tea"/,
    )
    const [enable = '', commands = ''] = readBlocks('develop/delayed-delivery.md')
    await expect(enable, /Send records to reminders.delayed/)
    const records = JSON.stringify(
      [1000, 3_600_000].map((delay) => ({
        key: 'ada',
        value: String(delay),
        headers: { 'delay-ms': delay },
      })),
    )
    await expect(`curl -s ${url}/topics/reminders.delayed/records -d '${records}'`, /offset/)
    await expect(
      `exec curl -sN '${url}/topics/reminders/events?from=earliest'`,
      /"value":"1000".*delay-due-at/,
    )
    await samsa.serves(
      samsa.row('Metrics'),
      /samsa_delay_delivered_records_total\S+ 1\n[^]*samsa_delay_waiting_records\S+ 1\n/,
    )
    await expect(commands, /reminders +\d +1 +0 +20[^]*Z +\d +1 +ada\n.*is off/)
    log.equal('the exit code and warnings', [await samsa.stop(), samsa.complaints], [0, []])
  },
}
