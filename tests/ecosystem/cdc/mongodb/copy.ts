// Reads the events of the collection shop.items, and compares them with it.
import type { Collection } from 'mongodb'
import { eventually } from '../../../harness/eventually.ts'
import { allRecords, endOffset } from '../setup.ts'

export const TOPIC = 'm.shop.items'
export const DURABLE = { writeConcern: { w: 'majority' } } as const

export interface Item {
  readonly _id: number | string
  readonly version: number
}

export interface Event {
  readonly id: Item['_id']
  readonly op: string
  readonly snapshot: string
  readonly version: number | undefined
  /** The place of a change in the oplog. */
  readonly place: string
}

export async function readEvents(bootstrap: string): Promise<Event[]> {
  return (await allRecords(bootstrap, TOPIC)).flatMap(({ key, value }) => {
    if (value === null) return []
    const { op, after, source } = JSON.parse(value)
    const id = JSON.parse(JSON.parse(key ?? '').payload.id)
    const place = `${id} ${source.wallTime} ${source.ord}`
    return [{ id, op, snapshot: source.snapshot, version: JSON.parse(after)?.version, place }]
  })
}

/** Waits until the last event of each key gives the collection. */
export async function untilCopied(bootstrap: string, items: Collection<Item>): Promise<Event[]> {
  let events: Event[] = []
  await eventually('the events give the collection', async () => {
    events = await readEvents(bootstrap)
    const copy = new Map(events.map((event) => [event.id, event]))
    const stored = await items.find().toArray()
    const wrong = stored.filter(({ _id, version }) => copy.get(_id)?.version !== version).length
    const extra = [...copy.values()].filter(({ op }) => op !== 'd').length - stored.length
    return wrong === 0 && extra === 0 ? undefined : `${wrong} differ, ${extra} too many`
  })
  return events
}

/** Waits until the topic has so many more records. */
export async function untilMore(bootstrap: string, records: number): Promise<void> {
  const goal = (await endOffset(bootstrap, TOPIC)) + records
  await eventually(`${TOPIC} has ${goal} records`, async () => {
    const end = await endOffset(bootstrap, TOPIC)
    return end >= goal ? undefined : `it has ${end}`
  })
}
