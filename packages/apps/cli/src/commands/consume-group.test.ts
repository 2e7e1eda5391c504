import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from '@samsa/client'
import { startKafka } from '@samsa/testing'
import { samsa } from '../../test/command-line.ts'

const broker = await startKafka({
  topics: [
    { name: 'one', partitions: 1 },
    { name: 'two', partitions: 2 },
  ],
  config: {
    'group.consumer.heartbeat.interval.ms': 50,
    'group.consumer.min.heartbeat.interval.ms': 50,
  },
})
const folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-consume-'))
const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers })
after(async () => {
  await kafka.close()
  await broker.close()
  folder.remove()
})
const clientFile = join(folder.path, 'client.properties')
writeFileSync(clientFile, 'group.protocol=consumer\n')

/**
 * Runs `consume --until-end` in a group whose other member has all partitions, and polls again only
 * after `busyMs`.
 */
async function consumeBeside(topic: string, busyMs: number): Promise<string> {
  await using other = kafka.consumer({
    groupId: topic,
    groupProtocol: 'consumer',
    enableAutoCommit: false,
  })
  other.subscribe([topic])
  while (other.assignment().length === 0) await other.poll({ timeoutMs: 20 })
  const ending = samsa(
    `consume ${topic} -g ${topic} --from-beginning --until-end -b ${broker.bootstrapServers} --command-config ${clientFile}`,
  )
  await sleep(busyMs)
  while ((await Promise.race([ending, sleep(1)])) === undefined) await other.poll({ timeoutMs: 20 })
  return (await ending).out
}

test('--until-end ends for a member that gets no partition', { timeout: 30_000 }, async () => {
  assert.equal(await consumeBeside('one', 0), '')
})

test(
  '--until-end waits for a partition that another member has yet to release',
  { timeout: 30_000 },
  async () => {
    await using producer = kafka.producer()
    for (const partition of [0, 1]) await producer.send({ topic: 'two', partition, value: 'a' })
    assert.equal(await consumeBeside('two', 1000), 'a\n')
  },
)

test('the lag of a group has no markers, and names an open transaction', async () => {
  const place = { topic: 'one', partition: 0 }
  await using producer = kafka.producer({ transactionalId: 'till' })
  await producer.initTransactions()
  await producer.transaction((transaction) => transaction.send({ ...place, value: 'read' }))
  producer.beginTransaction()
  await producer.send({ ...place, value: 'open' })
  await kafka.admin().alterConsumerGroupOffsets('books', [{ ...place, offset: 1 }])
  const { out, err } = await samsa(
    `groups describe books --output json -b ${broker.bootstrapServers}`,
  )
  assert.match(out, /"logEnd":3,"lag":1,/)
  assert.match(err, /behind an open transaction, which begins at offset 2/)
  await producer.abortTransaction()
})

test('reading a missing topic fails, and does not create it', async () => {
  for (const options of ['--until-end', '-g typo --until-end', '-g typo --timeout-ms 100'])
    await assert.rejects(
      samsa(`consume typo ${options} -b ${broker.bootstrapServers}`),
      /Topic 'typo' does not exist/,
    )
  assert.ok((await kafka.admin().listTopics()).every(({ name }) => name !== 'typo'))
})
