import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errors } from '@samsa/protocol'
import { ScriptedHost } from '../../test/scripted-host.ts'
import { defaultGroupSettings } from '../group-settings.ts'
import type { JoinBody, SyncBody } from './classic-member.ts'

/**
 * The response to a leader that has assigned, also if another member joins before its assignment is
 * in the log.
 */
function syncOfLeader(isDisturbed: boolean): SyncBody | undefined {
  const host = new ScriptedHost({ ...defaultGroupSettings, initialRebalanceDelayMs: 0 })
  const join = (name: string): string => {
    let memberId = ''
    const request = {
      groupId: 'g',
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: 20_000,
      memberId: '',
      groupInstanceId: name,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: new Uint8Array(0) }],
      reason: null,
    }
    const to = (body: JoinBody): void => void (memberId = body.memberId ?? '')
    host.perform(
      host.shard.join(host.nowMs, {
        apiVersion: 9,
        clientId: 'c',
        clientHost: '/h',
        uuid: name,
        request,
        to,
      }),
    )
    host.advance(0)
    return memberId
  }
  const memberId = join('a')
  const assignments = [{ memberId, assignment: Uint8Array.of(1) }]
  const request = {
    groupId: 'g',
    memberId,
    generationId: 1,
    groupInstanceId: null,
    protocolType: null,
    protocolName: null,
    assignments,
  }
  let result: SyncBody | undefined
  host.isHolding = true
  host.perform(host.shard.sync(host.nowMs, { request, to: (body) => (result = body) }))
  if (isDisturbed) join('b')
  host.release()
  return result
}

test('a response with an assignment has the chosen protocol, and one with an error has none', () => {
  assert.deepEqual(syncOfLeader(false), {
    errorCode: 0,
    protocolType: 'consumer',
    protocolName: 'range',
    assignment: Buffer.of(1),
  })
  const errorCode = errors.REBALANCE_IN_PROGRESS.code
  assert.deepEqual(syncOfLeader(true), {
    errorCode,
    protocolType: null,
    protocolName: null,
    assignment: new Uint8Array(0),
  })
})
