import type { Scenario } from '../runner/stage.ts'
import { queryRows } from '../runner/sqlite.ts'
import type { Trip } from './saga.ts'

const SUPPLIERS = ['flight', 'hotel', 'car']

export const scenario: Scenario = {
  prefix: 'trips.',
  topics: ['requests', 'replies', 'results', 'invalid', ...SUPPLIERS].map((name) => ({
    name: `trips.${name}`,
  })),

  async play(stage) {
    const request = (id: string, wishes: Partial<Trip['wishes']>, timeoutMs = 3_600_000) =>
      stage.send('trips.requests', id, {
        type: 'trip',
        wishes: { flight: 'PRG', hotel: 'Europa', car: 'small', ...wishes },
        timeoutMs,
      })
    const supplier = (name: string) => stage.start('supplier.ts', { name, args: [name] })

    await stage.start('orchestrator.ts')
    await request('trip-1', {})
    await stage.send('trips.requests', 'trip-0', { type: 'trip' })
    await request('trip-2', { flight: 'sold out' })
    await request('trip-3', { hotel: 'sold out' })
    await request('trip-4', { car: 'sold out' })
    await request('trip-1', {})

    // The airline is down until this trip has timed out. Then it books the flight too late, and
    // must cancel it.
    await request('trip-5', {}, 200)
    const commands = async () =>
      (await stage.values<{ type: string }>('trips.flight'))['trip-5']?.map(({ type }) => type)
    await stage.expect('commands for the trip that timed out', commands, ['book', 'cancel'])
    for (const name of SUPPLIERS) await supplier(name)

    const results = {
      'trip-1': [{ state: 'booked' }],
      'trip-2': [{ state: 'cancelled', reason: 'no flight' }],
      'trip-3': [{ state: 'cancelled', reason: 'no hotel' }],
      'trip-4': [{ state: 'cancelled', reason: 'no car' }],
      'trip-5': [{ state: 'cancelled', reason: 'timeout' }],
    }
    await stage.expect('results', () => stage.values('trips.results'), results)
    for (const name of SUPPLIERS) await stage.caughtUp(`trips.${name}`, `trips.${name}`)
    await stage.caughtUp('trips.orchestrator', 'trips.requests', 'trips.replies')
    await stage.expect('results after all repeats', () => stage.values('trips.results'), results)
    await stage.expect('invalid requests', () => stage.values('trips.invalid'), {
      'trip-0': [{ type: 'trip' }],
    })

    const bookings = (name: string) =>
      queryRows(stage, `${name}.db`, 'SELECT * FROM bookings ORDER BY trip').join(', ')
    await stage.expect('flights, hotels and cars', () => SUPPLIERS.map(bookings), [
      'trip-1 booked, trip-2 rejected, trip-3 cancelled, trip-4 cancelled, trip-5 cancelled',
      'trip-1 booked, trip-3 rejected, trip-4 cancelled',
      'trip-1 booked, trip-4 rejected',
    ])
  },
}
