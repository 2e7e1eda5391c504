import assert from 'node:assert/strict'
import { test } from 'node:test'
import { GroupLedger, MemberProcess } from './group-ledger.ts'

const skip = process.platform === 'win32' && 'it needs sh'

test('a member that has failed does not count as one that has left', { skip }, async () => {
  const ledger = new GroupLedger()
  await new MemberProcess(ledger, 'well', 'sh', ['-c', 'read line']).leave()
  await new MemberProcess(ledger, 'failed', 'sh', ['-c', 'exit 3']).leave()
  assert.deepEqual(ledger.problems, ['failed has ended with 3\n'])
})
