// Random writes to three collections, each with another type of `_id`.
import { Binary, Decimal128, Double, Long, ObjectId } from 'mongodb'
import type { ClientSession, Collection, Document, MongoClient } from 'mongodb'
import type { Dice } from '../differential/dice.ts'

export const DATABASE = 'shop'

const IDS = {
  counted: (index: number) => index,
  named: (index: number) => `ü ${index}`,
  plain: (index: number) => new ObjectId(index.toString(16).padStart(24, 'a')),
}
export const COLLECTIONS = Object.keys(IDS) as (keyof typeof IDS)[]
const DOCUMENTS = 25

type Value = (dice: Dice) => unknown

const int: Value = (dice) => Number(dice.integer(32))
const text: Value = (dice) => dice.text(12)

/** `$rename` moves a value between two fields whose names differ only in their digits. */
const FIELDS: Readonly<Record<string, Value>> = {
  n1: int,
  n2: int,
  s1: text,
  s2: text,
  x1: (dice) => new Double(dice.float(64)),
  x2: (dice) => new Double(dice.float(64)),
  flag: (dice) => dice.oneIn(2),
  at: (dice) => new Date(dice.below(4e12)),
  raw: (dice) => new Binary(dice.bytes(dice.below(6))),
  price: (dice) => new Decimal128(dice.decimal(12, 2)),
  tags: (dice) => dice.list(1 + dice.below(3), () => text(dice)),
  counts: (dice) => dice.list(1 + dice.below(3), () => int(dice)),
  part: (dice) => ({ n: int(dice), s: text(dice) }),
  grows: int,
  loose: text,
  recast: int,
}

/** What these fields can hold once the sinks have their columns. */
const LATER: Readonly<Record<string, Value>> = {
  grows: (dice) => (dice.oneIn(2) ? int(dice) : Long.fromBigInt(dice.integer(64))),
  loose: (dice) => dice.pick([text, int])(dice),
  x2: (dice) => (dice.oneIn(2) ? int(dice) : new Double(dice.float(64))),
  counts: (dice) => dice.list(dice.below(3), () => int(dice)),
}

export class Workload {
  readonly #client: MongoClient
  readonly #dice: Dice
  readonly #note: (line: string) => void
  #fields = FIELDS

  constructor(client: MongoClient, dice: Dice, note: (line: string) => void) {
    this.#client = client
    this.#dice = dice
    this.#note = note
  }

  collection(name: string): Collection<{ _id: never }> {
    return this.#client.db(DATABASE).collection(name)
  }

  /** Writes documents that have all fields. */
  async begin(): Promise<void> {
    const dice = this.#dice
    const full = () => Object.entries(FIELDS).map(([name, value]) => [name, value(dice)])
    for (const name of COLLECTIONS)
      await this.collection(name).insertMany(
        Array.from({ length: 10 }, (_, index) => ({
          _id: IDS[name](index) as never,
          ...Object.fromEntries(full()),
        })),
      )
  }

  /** From now on, some fields change their types from one document to the next. */
  loosen(): void {
    this.#fields = { ...this.#fields, ...LATER }
  }

  /** A copy that has these documents has all earlier changes. */
  async mark(): Promise<void> {
    for (const name of COLLECTIONS)
      await this.collection(name).insertOne({ _id: IDS[name](DOCUMENTS) as never })
  }

  /** Turns the numbers of `recast` into words, which a column of numbers cannot hold. */
  async recast(): Promise<void> {
    this.#fields = { ...this.#fields, recast: (dice) => `no. ${dice.below(99)}` }
    const word = { $concat: ['no. ', { $toString: '$recast' }] }
    for (const name of COLLECTIONS)
      await this.collection(name).updateMany({ recast: { $type: 'int' } }, [
        { $set: { recast: word } },
      ])
  }

  async run(count: number): Promise<void> {
    const dice = this.#dice
    for (let turn = 0; turn < count; turn++) {
      if (dice.oneIn(40)) this.#addField()
      if (!dice.oneIn(8)) await this.#write()
      else {
        await using session = await this.openTransaction()
        const aborts = dice.oneIn(3)
        this.#note(aborts ? 'abort' : 'commit')
        await (aborts ? session.abortTransaction() : session.commitTransaction())
      }
    }
  }

  /** Writes in a transaction. The end of the session aborts it. */
  async openTransaction(): Promise<ClientSession> {
    const session = this.#client.startSession()
    session.startTransaction()
    this.#note('begin')
    for (let left = 2 + this.#dice.below(5); left > 0; left--) await this.#write(session)
    return session
  }

  #addField(): void {
    const name = `added_${Object.keys(this.#fields).length}_`
    this.#fields = { ...this.#fields, [name]: this.#dice.pick([int, text]) }
  }

  #someFields(oneIn: number): Document {
    const dice = this.#dice
    const chosen = Object.entries(this.#fields).filter(() => dice.oneIn(oneIn))
    return Object.fromEntries(
      chosen.map(([name, value]) => [name, dice.oneIn(8) ? null : value(dice)]),
    )
  }

  /** An update, and the condition under which it applies. */
  #update(): [filter: Document, update: Document] {
    const dice = this.#dice
    const [kind, digits] = [dice.pick(['n', 's']), dice.shuffled([1, 2])]
    const hasPart = { part: { $type: 'object' } }
    const updates: (() => [Document, Document])[] = [
      () => [{}, { $set: { flag: true, ...this.#someFields(4) } }],
      () => [{}, { $unset: { [dice.pick(Object.keys(this.#fields))]: 1 } }],
      () => [{}, { $rename: { [kind + digits[0]]: kind + digits[1] } }],
      () => [hasPart, { $set: { 'part.n': int(dice) } }],
      () => [hasPart, { $unset: { [`part.${kind}`]: 1 } }],
      () => [{ tags: { $type: 'array' } }, { $push: { tags: text(dice) } }],
      () => [{ tags: { $type: 'array' } }, { $pop: { tags: 1 } }],
    ]
    return dice.pick(updates)()
  }

  async #write(session?: ClientSession): Promise<void> {
    const dice = this.#dice
    const name = dice.pick(COLLECTIONS)
    const id = { _id: IDS[name](dice.below(DOCUMENTS)) }
    const [filter, update] = this.#update()
    const replacement = {
      replaceOne: { filter: id, replacement: this.#someFields(2), upsert: true },
    }
    const single = { updateOne: { filter: { ...id, ...filter }, update } }
    const write = dice.oneIn(20)
      ? { updateMany: { filter, update } }
      : dice.pick([replacement, replacement, single, single, single, { deleteOne: { filter: id } }])
    this.#note(`${name} ${JSON.stringify(write)}`)
    await this.collection(name).bulkWrite([write as never], { ...(session && { session }) })
  }
}
