// node supplier.ts flight|hotel|car: books and cancels one step of a trip. It knows nothing of the
// other steps.
import { hostname } from 'node:os'
import { DatabaseSync } from 'node:sqlite'

import { closeOnSignals, Kafka } from '@samsa/client'

import type { Command, Reply } from './saga.ts'

const { KAFKA = 'localhost:9092', INSTANCE = hostname() } = process.env
const [step = 'flight'] = process.argv.slice(2)

const db = new DatabaseSync(`${step}.db`)
db.exec('CREATE TABLE IF NOT EXISTS bookings (trip TEXT PRIMARY KEY, state TEXT NOT NULL)')

/**
 * A repeated command changes nothing. A cancellation is remembered even if there is no booking, so
 * that a late one cannot follow it.
 */
function carryOut(trip: string, { type, wish }: Command): Reply['type'] {
  if (type === 'cancel')
    db.prepare(
      `INSERT INTO bookings VALUES (?, 'cancelled') ON CONFLICT DO UPDATE SET state = 'cancelled'`,
    ).run(trip)
  else
    db.prepare('INSERT INTO bookings VALUES (?, ?) ON CONFLICT DO NOTHING').run(
      trip,
      wish === 'sold out' ? 'rejected' : 'booked',
    )
  return db.prepare('SELECT state FROM bookings WHERE trip = ?').get(trip)?.[
    'state'
  ] as Reply['type']
}

const kafka = new Kafka({ bootstrapServers: KAFKA })
const producer = kafka.producer<string, Reply>({ keySerializer: 'string', valueSerializer: 'json' })
const consumer = kafka.consumer({
  groupId: `trips.${step}`,
  groupInstanceId: INSTANCE,
  autoOffsetReset: 'earliest',
  autoCommitIntervalMs: 500,
  // Without this it would also carry out commands that the orchestrator has aborted.
  isolationLevel: 'read_committed',
  valueDeserializer: 'json',
})
closeOnSignals(kafka)

consumer.subscribe([`trips.${step}`])
const run = consumer.run({
  async eachRecord({ key, value }) {
    const [trip, command] = [String(key), value as Command]
    const type = carryOut(trip, command)
    console.log(`${trip}: ${type}`)
    await producer.send({ topic: 'trips.replies', key: trip, value: { type, step: command.step } })
  },
})
await run.finished
