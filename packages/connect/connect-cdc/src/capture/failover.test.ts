import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ConnectError, RetriableError } from '@samsa/connect'
import { Prng } from '@samsa/stdx'
import { MemoryDatabase } from '../../test/memory-database.ts'
import { chooseServer } from './failover.ts'
import { formatHost, parseHosts } from './hosts.ts'
import type { Host } from './hosts.ts'

test('a list has names and addresses, with or without ports', () => {
  assert.deepEqual(parseHosts('a, b:2,::1,[::2],[::3]:4', 1).map(formatHost), [
    'a:1',
    'b:2',
    '[::1]:1',
    '[::2]:1',
    '[::3]:4',
  ])
  for (const list of ['', 'a,', 'a:x', 'a:65536'])
    assert.throws(() => parseHosts(list, 1), SyntaxError)
})

/** The name of each host is its role and verdict, or its error. Returns the open sessions. */
async function choose(list: string): Promise<string> {
  const sessions = new Map<string, AbortSignal>()
  const connect = async ({ name }: Host, signal: AbortSignal): Promise<MemoryDatabase> => {
    sessions.set(name, signal)
    if (name === 'down') throw new RetriableError('refused')
    if (name === 'denied') throw new ConnectError('wrong password')
    const [role, kind] = name.split(' ')
    return Object.assign(new MemoryDatabase(new Prng(1)), {
      isReplica: role === 'replica',
      verdictAt: async () => ({ kind, reason: 'why' }),
    })
  }
  const product = { ...new MemoryDatabase(new Prng(1)).product, connect }
  await chooseServer(product, parseHosts(list, 1), {}, new AbortController().signal)
  return [...sessions].flatMap(([name, { aborted }]) => (aborted ? [] : name)).join()
}

test('the best host is chosen, and the other sessions end', async () => {
  assert.equal(await choose('denied,replica continues,primary continues'), 'primary continues')
  assert.equal(await choose('down,replica continues,primary diverged'), 'primary diverged')
  assert.equal(await choose('primary gap,replica continues'), 'replica continues')
  assert.equal(await choose('replica gap'), 'replica gap')
})

test('the task waits while a host may still continue', async () => {
  await assert.rejects(choose('down,replica behind'), /down:1: refused; replica behind:1: why/)
  await assert.rejects(choose('down,replica gap'), RetriableError)
  await assert.rejects(choose('denied,down'), /RetriableError: denied:1: wrong password; down:1/)
  await assert.rejects(choose('denied,replica behind'), /^\w+: wrong password$/)
})
