import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import type { Properties, SinkRecord, SinkTaskContext } from '@samsa/connect'
import type { WebRequest } from '@samsa/ports'
import { createNodeWorld } from '@samsa/node-runtime'
import { confluentHttpSink, httpSink } from './index.ts'

const ADDRESS = 'http://service.invalid/'

/** Sends a record. Returns the headers of its request, and the warnings of the task. */
async function send(properties: Properties) {
  let headers: WebRequest['headers'] = {}
  const warnings: string[] = []
  const request = async (sent: WebRequest) => {
    headers = sent.headers
    return { status: 200, body: '' }
  }
  const context = {
    world: { ...createNodeWorld(), web: { request } },
    properties,
    connectorName: 'test',
    signal: new AbortController().signal,
    warning: (_subject, message) => void warnings.push(message ?? ''),
  } as Partial<SinkTaskContext> as SinkTaskContext
  const task = await ('http.url' in properties
    ? httpSink.task(parseSettings(httpSink.settings, properties), context)
    : confluentHttpSink.task(parseSettings(confluentHttpSink.settings, properties), context))
  const place = { topic: 't', partition: 0, originalTopic: 't', originalPartition: 0, offset: 0 }
  const record: SinkRecord = {
    ...place,
    key: null,
    keySchema: null,
    value: 'a',
    valueSchema: null,
    headers: [],
  }
  await task.put([record])
  return { headers, warnings: warnings.join('') }
}

test('a header that is configured twice has both values', async () => {
  for (const properties of [
    { 'http.url': ADDRESS, 'http.headers.additional': 'Prefer:a,prefer:b' },
    { 'http.api.url': ADDRESS, headers: 'Prefer:a|prefer:b' },
  ])
    assert.partialDeepStrictEqual((await send(properties)).headers, { prefer: 'a, b' })
})

test('credentials that are not sent cause a warning', async () => {
  const fixed = { 'http.url': ADDRESS, 'http.headers.authorization': 'Bearer x' }
  const basic = { 'http.api.url': ADDRESS, 'connection.user': 'ann' }
  assert.match((await send(fixed)).warnings, /http.headers.authorization.*=static/)
  assert.match((await send(basic)).warnings, /connection.user.*auth.type=BASIC/)
  assert.equal((await send({ ...fixed, 'http.authorization.type': 'static' })).warnings, '')
  assert.equal((await send({ ...basic, 'auth.type': 'basic' })).warnings, '')
})
