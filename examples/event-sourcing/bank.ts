// Turns commands into events. The group gives each partition to one instance, so each account has a
// single writer.
import { hostname } from 'node:os'

import { closeOnSignals, Kafka } from '@samsa/client'
import type { ConsumerRecord, Transaction } from '@samsa/client'

import { commandSchema, decide } from './account.ts'
import type { Command } from './account.ts'
import { Ledger } from './ledger.ts'

const { KAFKA = 'localhost:9092', INSTANCE = hostname() } = process.env

const kafka = new Kafka({ bootstrapServers: KAFKA })
const producer = kafka.producer({ transactionalId: `bank.${INSTANCE}` })
const consumer = kafka.consumer({
  groupId: 'bank.accounts',
  groupInstanceId: INSTANCE,
  autoOffsetReset: 'earliest',
  isolationLevel: 'read_committed',
  enableAutoCommit: false,
})
const ledgers = new Map<number, Ledger>()
closeOnSignals(kafka)

// This aborts the transaction that a crashed run has left open.
await producer.initTransactions()

consumer.subscribe(['bank.commands'], {
  // Another instance may have written to these partitions in the meantime.
  assigned: (partitions) => partitions.forEach(({ partition }) => ledgers.delete(partition)),
})
const run = consumer.run({
  async eachBatch(commands) {
    const { topic, partition, nextOffset } = commands
    const ledger = ledgers.get(partition) ?? (await Ledger.load(kafka, partition))
    ledgers.set(partition, ledger)
    await producer.transaction(async (transaction) => {
      for (const record of commands) await handle(transaction, ledger, record)
      // The broker rejects this if the instance has lost the partition, and then none of the events
      // count.
      await transaction.sendOffsets(
        [{ topic, partition, offset: nextOffset }],
        consumer.groupMetadata(),
      )
    })
  },
})
// An error ends the process. Its next start loads the ledgers again.
await run.finished

async function handle(
  transaction: Transaction,
  ledger: Ledger,
  { key, value }: ConsumerRecord,
): Promise<void> {
  const command = parse(value)
  if (key === null || key.length > 100 || command === undefined)
    return void transaction.send({ topic: 'bank.invalid', key, value })
  const id = key.toString()
  const event = decide(ledger.get(id), command)
  if (event === undefined) return
  console.log(`${id}: ${event.type} ${event.cents}`)
  await ledger.append(transaction, id, event)
}

function parse(value: Buffer | null): Command | undefined {
  try {
    return commandSchema.parse(JSON.parse(String(value)))
  } catch {
    return undefined
  }
}
