import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'

/** Prints a topic with one record, and then reports the task and its offsets to standard error. */
const PROGRAM = `
  import { startKafka } from '${import.meta.resolve('@samsa/testing')}'
  import { testConnect } from '${import.meta.resolve('../src/index.ts')}'
  await using kafka = await startKafka({ topics: ['lines'] })
  await kafka.produce('lines', [{ value: 'a line' }])
  await using connect = await testConnect(kafka)
  const get = async (path) => (await connect.request('GET', '/connectors/out/' + path)).text()
  await connect.request('PUT', '/connectors/out/config', {
    'connector.class': 'FileStreamSink',
    'value.converter': 'StringConverter',
    topics: 'lines',
  })
  const report = async () => (await get('status')) + (await get('offsets'))
  await connect.until(async () => /FAILED|kafka_offset/.test(await report()))
  console.error(await report())`
const PROGRAM_URL = JSON.stringify(`data:text/javascript,${encodeURIComponent(PROGRAM)}`)

const PLACES = {
  'the main thread': `import(${PROGRAM_URL})`,
  'another thread': `new worker_threads.Worker(new URL(${PROGRAM_URL}))`,
}

for (const [place, start] of Object.entries(PLACES)) {
  // As in the command line, an error of the stream does not end the process.
  const run = () =>
    spawn(process.execPath, ['--eval', `process.stdout.on('error', () => {}); ${start}`])

  test(`a sink without a file prints its records in ${place}`, async () => {
    const { stdout, stderr } = run()
    const [printed, report] = await Promise.all([text(stdout), text(stderr)])
    assert.equal(printed, 'a line\n', report)
    assert.match(report, /"kafka_offset":1/)
  })

  test(`a sink in ${place} fails and commits nothing if standard output is closed`, async () => {
    const { stdout, stderr } = run()
    stdout.destroy()
    const report = await text(stderr)
    assert.match(report, /"state":"FAILED".*\{"offsets":\[\]\}/)
  })
}
