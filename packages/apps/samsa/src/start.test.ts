import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempDisposableSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const skip = process.platform === 'win32' && 'it needs signals'

const MAIN = fileURLToPath(new URL('main.ts', import.meta.url))
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qk'

test(
  'a node started with the variables of Kafka’s container image takes its cluster id and configurations',
  { skip },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'samsa-start-'))
    try {
      const log = await startUntilReady(folder, ['--port', '0'], {
        CLUSTER_ID,
        KAFKA_NUM_PARTITIONS: '3',
        KAFKA_HEAP_OPTS: '-Xmx1g',
      })
      assert.match(
        readFileSync(join(folder, 'samsa-data/meta.properties'), 'utf8'),
        new RegExp(`^cluster\\.id=${CLUSTER_ID}$`, 'm'),
      )
      assert.match(log, /KAFKA_HEAP_OPTS has no effect/)
      assert.doesNotMatch(log, /is not used/)
      const again = await startUntilReady(folder, ['--port', '0'], {
        CLUSTER_ID: 'AnotherClusterAAAAAAAA',
      })
      assert.match(
        again,
        new RegExp(
          `CLUSTER_ID=AnotherClusterAAAAAAAA is ignored: the data in .* belongs to cluster ${CLUSTER_ID}`,
        ),
      )
    } finally {
      rmSync(folder, { recursive: true })
    }
  },
)

test('samsa stop ends the node of its folder', { skip: process.platform !== 'linux' }, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-stop-'))
  const stop = async (): Promise<string> =>
    (await promisify(execFile)(process.execPath, [MAIN, 'stop'], { cwd: folder.path })).stdout
  let stopping: Promise<string> | undefined
  await startUntilReady(
    folder.path,
    ['--port', '0'],
    {},
    (child) => void (stopping = stop().finally(() => child.kill('SIGKILL'))),
  )
  assert.equal(await stopping, 'Samsa has stopped.\n')
  assert.match(await stop(), /^No node is running on .*samsa-data\.\n$/)
})

/** Runs `samsa start` in the folder until clients are served, stops it, and returns its log. */
async function startUntilReady(
  folder: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>>,
  stop = (child: ChildProcess): void => void child.kill('SIGTERM'),
): Promise<string> {
  const child = spawn(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', MAIN, 'start', '--without', 'all', ...args],
    {
      cwd: folder,
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  )
  const ended = once(child, 'exit')
  let log = ''
  for await (const chunk of child.stderr) {
    const isReady = log.includes('Ready for clients')
    log += String(chunk)
    // A second signal would end it at once.
    if (!isReady && log.includes('Ready for clients')) stop(child)
  }
  assert.deepEqual(await ended, [0, null], log)
  return log
}
