import assert from 'node:assert/strict'
import { test } from 'node:test'
import { apiKeys, errorCodes } from '@samsa/protocol'
import { rejectRequest, reviseResponse } from './proxy-rules.ts'
import type { TopicCheck } from './proxy-rules.ts'

const NAMES = ['first', 'closed', 'last']
const errorCode = errorCodes.TOPIC_AUTHORIZATION_FAILED

const check: TopicCheck = async (operation, topic) => {
  return topic === 'closed' ? { reason: `Needs ${operation}` } : undefined
}

test('one forbidden topic among others rejects a whole Produce or CreateTopics', async () => {
  const topicData = NAMES.map((name) => ({ name, partitionData: [{ index: 0 }, { index: 1 }] }))
  const partitionResponses = [0, 1].map((index) => ({
    index,
    errorCode,
    errorMessage: 'Needs Write',
  }))
  assert.deepEqual(await rejectRequest(apiKeys.Produce, { topicData }, check), {
    responses: NAMES.map((name) => ({ name, partitionResponses })),
  })
  const topics = NAMES.map((name) => ({ name }))
  assert.deepEqual(await rejectRequest(apiKeys.CreateTopics, { topics }, check), {
    topics: NAMES.map((name) => ({ name, errorCode, errorMessage: 'Needs Create' })),
  })
})

test('a fetch loses the records of each partition of a forbidden topic, and no others', async () => {
  const filled = () => ({ errorCode: 0, records: Uint8Array.of(1) })
  const emptied = { errorCode, records: new Uint8Array() }
  const responses = NAMES.map((topic) => ({ topic, partitions: [filled(), filled()] }))
  const upstream = { check, portOf: async () => 1 }
  assert.deepEqual(await reviseResponse(apiKeys.Fetch, { responses }, upstream), {
    responses: [
      { topic: 'first', partitions: [filled(), filled()] },
      { topic: 'closed', partitions: [emptied, emptied] },
      { topic: 'last', partitions: [filled(), filled()] },
    ],
  })
})

test('a check that fails lets nothing pass', async () => {
  const failing = () => Promise.reject(new Error('unavailable'))
  const request = { topics: [{ name: 'first' }] }
  await assert.rejects(rejectRequest(apiKeys.CreateTopics, request, failing), /unavailable/)
})

test('a fetch needs Read, and the Java worker gets no version without names and no other address', async () => {
  const checked: string[] = []
  const upstream = {
    check: async (...right: string[]) => void checked.push(right.join(' ')),
    portOf: async ({ port }: { port: number }) => port + 1,
  }
  await reviseResponse(apiKeys.Fetch, { responses: [{ topic: 'a', partitions: [] }] }, upstream)
  assert.deepEqual(checked, ['Read a'])

  const offer = (maxVersion: number, ...more: number[]) => ({
    apiKeys: [apiKeys.Produce, apiKeys.Fetch, ...more].map((apiKey) => ({
      apiKey,
      minVersion: 0,
      maxVersion,
    })),
  })
  assert.deepEqual(await reviseResponse(apiKeys.ApiVersions, offer(13, 9999), upstream), offer(12))

  const addresses = (host: string, port: number) => {
    const nodes = () => [port, port + 10].map((own) => ({ host, port: own }))
    return { host, port, brokers: nodes(), coordinators: nodes(), nodeEndpoints: nodes() }
  }
  assert.deepEqual(
    await reviseResponse(apiKeys.FindCoordinator, addresses('broker', 1), upstream),
    addresses('127.0.0.1', 2),
  )
})
