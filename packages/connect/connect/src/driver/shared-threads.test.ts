import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { parseSettings } from '../api/settings.ts'
import type { Properties } from '../api/settings.ts'
import { supervisionSettings } from '../config/connector-settings.ts'
import { OWNER_KEY } from '../config/owner.ts'
import { SharedThreads } from './shared-threads.ts'
import type { TaskThread } from './task-thread.ts'

/** Returns the number of the thread of each task. */
function place(firstThreads: number, tasks: readonly Properties[]): number[] {
  const shared = new SharedThreads(createNodeWorld().clock, firstThreads)
  const threads: TaskThread[] = []
  const isolates = tasks.map((properties) => {
    const connectorName = properties['name'] ?? ''
    const limits = parseSettings(supervisionSettings, properties)
    const thread = shared.choose({ connectorName, properties }, limits)
    threads.push(thread)
    return thread.add(connectorName, { ended() {}, move() {} })
  })
  for (const isolate of isolates) void isolate.release(true)
  return threads.map((thread) => [...new Set(threads)].indexOf(thread))
}

test('only tasks with the same owner and limits share a thread', () => {
  const [ann, bob] = [{ [OWNER_KEY]: 'ann' }, { [OWNER_KEY]: 'bob' }]
  const small = { ...ann, 'task.heap.max.mb': '64' }
  assert.deepEqual(place(1, [ann, bob, small, bob, ann, small]), [0, 1, 2, 1, 0, 2])
})

test('tasks spread over the threads, and those of one connector first', () => {
  const tasks = ['a', 'b', 'c', 'b', 'd'].map((name) => ({ name }))
  assert.deepEqual(place(2, tasks), [0, 1, 0, 0, 1])
})
