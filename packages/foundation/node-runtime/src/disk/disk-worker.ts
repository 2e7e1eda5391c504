import { parentPort } from 'node:worker_threads'

import { makeCalls } from '@samsa/ports'
import type { DiskCall } from '@samsa/ports'

import { nodeDisk } from './disk.ts'
import type { SentCall, SentOutcome } from './disk-thread.ts'
import { NodeFile } from './file.ts'

function received(call: SentCall): DiskCall {
  const { path, file } = call
  return (file === undefined ? call : { ...call, file: new NodeFile(path, file) }) as DiskCall
}

parentPort?.on('message', (calls: readonly SentCall[]) => {
  const { error, ...outcome } = makeCalls(nodeDisk, calls.map(received))
  const failure = error && { code: error.code, path: error.path, message: error.message }
  parentPort?.postMessage({ ...outcome, failure } satisfies SentOutcome)
})
