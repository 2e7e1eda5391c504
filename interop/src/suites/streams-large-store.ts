// A store far larger than the memory of its process. `STORE_GIB` sets its size.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { sleep, start } from '../harness/children.ts'
import { privateMib } from '../harness/private-memory.ts'
import type { Suite } from '../harness/suite.ts'

const MAX_PRIVATE_MIB = 300

export const streamsLargeStore: Suite = {
  name: 'streams-large-store',
  title: `A Streams store of 10 GiB in a process with ${MAX_PRIVATE_MIB} MiB of private memory`,
  ownNode: true,
  async run({ node, log, nightly, target }) {
    if (target !== 'samsa') return
    await node.format()
    await node.start()
    const stateDir = mkdtempSync(join(tmpdir(), 'samsa-large-store-'))
    try {
      const args = [
        join(import.meta.dirname, '../streams-state/large-store.ts'),
        node.bootstrap,
        stateDir,
        process.env['STORE_GIB'] ?? (nightly ? '10' : '0.5'),
      ]
      const child = start(process.execPath, args, { timeout: 3_600_000 })
      const output = Promise.all([child.stdout.toArray(), child.stderr.toArray()])
      let peakMib = 0
      for (; child.exitCode === null && child.signalCode === null; await sleep(50)) peakMib = Math.max(peakMib, privateMib(child.pid))
      const text = (await output).flat().join('').trim()
      log.check('every key has its value after a restart', child.exitCode === 0, text)
      log.check('private memory', peakMib <= MAX_PRIVATE_MIB, `${peakMib} MiB`)
      log.note(`${text}, at most ${Math.round(peakMib)} MiB of private memory`)
    } finally {
      rmSync(stateDir, { recursive: true, force: true })
    }
  },
}
