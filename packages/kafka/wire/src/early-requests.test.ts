import assert from 'node:assert/strict'
import { test } from 'node:test'
import { encodeRequestFrame, ProduceRequest } from '@samsa/protocol'
import * as fc from 'fast-check'
import { request, server, shared } from './testdata/server.ts'

/** A server whose requests are prepared when the test says so. */
function preparing(accepts: (correlationId: number) => boolean = () => true) {
  const parts = shared()
  const made = server(parts)
  const pending: (() => void)[] = []
  made.connection.preparer = {
    prepare(frame, done) {
      const correlationId = Buffer.from(frame).readInt32BE(4)
      if (!accepts(correlationId)) return false
      pending.push(() => done({ numbers: [correlationId], workMs: 0 }))
      return true
    },
  }
  const finish = (index = 0): void => pending.splice(index, 1)[0]?.()
  const served = (): number[] => made.received.map(({ correlationId }) => correlationId)
  return { ...made, budget: parts.budget, pending, finish, served }
}

const ids = (count: number): number[] => Array.from({ length: count }, (_, id) => id)
const requests = (count: number): Buffer => Buffer.concat(ids(count).map(request))

test('requests are served one at a time in their order, whatever happens meanwhile', async () => {
  const step = fc.tuple(
    fc.constantFrom('read', 'read', 'finish', 'finish', 'respond', 'turn', 'mute', 'unmute'),
    fc.nat(200),
  )
  const accepted = fc.array(fc.boolean(), { minLength: 40, maxLength: 40 })
  await fc.assert(
    fc.property(accepted, fc.array(step, { size: 'large' }), (accepts, steps) => {
      const made = preparing((id) => accepts[id] === true)
      const { connection, received, pending } = made
      made.respondLater()
      let unread = requests(40)
      let responses = 0
      const actions = {
        read(bytes: number) {
          if (made.pipe.isPaused || unread.length === 0) return
          const chunk = Buffer.from(unread.subarray(0, bytes + 1))
          unread = unread.subarray(bytes + 1)
          connection.data(chunk)
          chunk.fill(0)
        },
        finish: (index: number) => made.finish(index % pending.length),
        respond: () => responses < received.length && made.respond(responses++),
        turn: () => made.clock.turn(),
        mute: () => connection.mute(() => {}),
        unmute: () => connection.unmute(),
      }
      for (const [name, amount] of steps) {
        actions[name](amount)
        assert.ok(received.length <= responses + 1)
      }
      for (let round = 0; round < 200; round++)
        for (const name of ['unmute', 'read', 'finish', 'respond', 'turn'] as const)
          actions[name](100)
      assert.deepEqual(
        received.map(({ correlationId, prepared }) => [correlationId, prepared?.numbers[0]]),
        ids(40).map((id) => [id, accepts[id] === true ? id : undefined]),
      )
      assert.equal(made.budget.usedBytes, 0)
    }),
  )
})

test('reading ahead is limited, and counts against the memory budget', () => {
  const { connection, pending, budget } = preparing()
  connection.data(requests(100))
  assert.equal(pending.length, 8)
  assert.equal(budget.usedBytes, requests(100).length - 8 * 4)
  connection.close()
  assert.equal(budget.usedBytes, 0)
})

test('a muted connection serves no prepared request, and a closed one none ever', () => {
  const { connection, finish, served, clock } = preparing()
  connection.data(requests(2))
  connection.mute(() => {})
  finish()
  assert.deepEqual(served(), [])
  connection.unmute()
  clock.turn()
  assert.deepEqual(served(), [0])
  connection.close()
  finish()
  assert.deepEqual(served(), [0])
})

test('requests with acks=0 that are being prepared when the peer leaves are still served', () => {
  const { connection, finish, served } = preparing()
  const oneWay = (correlationId: number): Uint8Array[] =>
    encodeRequestFrame(ProduceRequest, 9, { correlationId, clientId: 'me' }, { acks: 0 })
  connection.data(Buffer.concat(ids(3).flatMap(oneWay)))
  connection.closed()
  for (const index of [2, 1, 0]) finish(index)
  assert.deepEqual([served(), connection.isClosed], [[0, 1, 2], true])
})
