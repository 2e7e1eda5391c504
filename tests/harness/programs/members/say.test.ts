import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'

test('a member that is killed after a flush has lost no line', async () => {
  // The lines are more than a pipe holds.
  const script = `
    import { flush, say } from '${import.meta.resolve('./say.ts')}'
    for (let line = 0; line < 1000; line++) say(line, '.'.repeat(10_000))
    await flush()
    process.kill(process.pid, 'SIGKILL')`
  const { stdout } = spawn(process.execPath, ['--input-type=module', '--eval', script])
  assert.equal((await text(stdout)).trimEnd().split('\n').length, 1000)
})
