import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ToolIo } from '../tool-io.ts'
import { consumerGroupCommand } from './consumer-group-command.ts'

test('--validate-regex has the syntax and the messages of RE2', async () => {
  const verdicts = {
    '(?P<region>\\pL+)\\Q.\\E\\z': 'valid',
    'a{': 'valid',
    'a{1001}': 'invalid: invalid repeat count',
    '\\u0061': 'invalid: invalid escape sequence',
    '(?!_).*': 'invalid: invalid or unsupported Perl syntax',
    '[^]': 'invalid: missing closing ]',
  }
  for (const [pattern, verdict] of Object.entries(verdicts)) {
    const lines: unknown[] = []
    const io: Partial<ToolIo> = { out: (line) => void lines.push(line) }
    await consumerGroupCommand(io as ToolIo, ['--validate-regex', pattern])
    assert.deepEqual(lines, [`The regular expression \`${pattern}\` is ${verdict}.\n`])
  }
})
