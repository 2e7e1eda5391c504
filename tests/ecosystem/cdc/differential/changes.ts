// Random DML. Each statement succeeds whatever rows the table has, so a promotion may lose any.
import type { ColumnType, Dialect } from './dialect.ts'
import { Dice } from './dice.ts'
import type { DataColumn, RandomTable } from './random-table.ts'

/** Few ids, so that one batch of a sink has several changes of a row. Marks have negative ids. */
export const IDS = 12
const TENANTS = [0, 1, 2]
const FORK_CHANGES = 100_000

export class Changes {
  /** The `n` of the rows that the last change has written. It only grows. */
  count = 0
  readonly #dialect: Dialect
  readonly #dice: Dice

  constructor(dialect: Dialect, dice: Dice) {
    this.#dialect = dialect
    this.#dice = dice
  }

  /** For a writer whose number of statements depends on timing. It affects no later statement. */
  fork(): Changes {
    const fork = new Changes(this.#dialect, new Dice(this.#dice.hex(8)))
    fork.count = this.count
    this.count += FORK_CHANGES
    return fork
  }

  one(table: RandomTable): string {
    const dice = this.#dice
    const { name, keyType, data } = table
    const id = dice.below(IDS)
    const rows = dice.oneIn(5) ? `id >= 0 AND id % 3 = ${id % 3}` : `id = ${id}`
    const isOfTenant = table.tenant === 'key' && dice.oneIn(2)
    const where = isOfTenant ? `${rows} AND tenant = ${dice.pick(TENANTS)}` : rows
    const remove = (row: number): string => `DELETE FROM ${name} WHERE id = ${row}`
    const replace = (): string => `${remove(id)}; ${this.insert(table, id)}`
    const updateSome = (): string =>
      this.update(
        table,
        data.filter(() => dice.oneIn(3)),
        where,
      )
    const changeKey = (): string => {
      const to = (id + 1 + dice.below(IDS - 1)) % IDS
      const more = keyType && dice.oneIn(2) ? `, k = ${this.#keyValue(keyType)}` : ''
      const move = `UPDATE ${name} SET n = ${++this.count}, id = ${to}${more} WHERE id = ${id}`
      return `${remove(to)}; ${move}`
    }
    return dice.pick([
      replace,
      replace,
      replace,
      updateSome,
      updateSome,
      () => this.update(table, [], where),
      () => `DELETE FROM ${name} WHERE ${where}`,
      changeKey,
      ...(table.isDeferred ? [() => this.shift(table)] : []),
    ])()
  }

  /** The statements of a transaction, of which a savepoint may undo some. */
  several(tables: readonly RandomTable[], lastingStatements: readonly string[] = []): string {
    const dice = this.#dice
    const some = (): string[] => dice.list(1 + dice.below(3), () => this.one(dice.pick(tables)))
    const undone = (): string[] => {
      const lasting = dice.oneIn(2) ? lastingStatements : []
      return ['SAVEPOINT s', ...some(), ...lasting, 'ROLLBACK TO s']
    }
    return [...some(), ...(dice.oneIn(2) ? undone() : []), ...some()].join('; ')
  }

  /** Gives rows the keys that others have until the same transaction moves those too. */
  shift({ name, isDeferred }: RandomTable): string {
    const set = (id: string): string => `UPDATE ${name} SET n = ${++this.count}, id = ${id}`
    if (!isDeferred) return `${set('id + 1')} WHERE id >= 0 ORDER BY id DESC`
    const [low, high] = [this.#dice.below(IDS / 2), IDS / 2 + this.#dice.below(IDS / 2)]
    return this.#dice.pick([
      () => `${set('id + 1')} WHERE id >= 0`,
      () => `${set(`${IDS - 1} - id`)} WHERE id >= 0 AND id < ${IDS}`,
      // Between the two statements of this swap, a key has two rows.
      () =>
        `${set(`${high}`)} WHERE id = ${low}; ` +
        `${set(`${low}`)} WHERE id = ${high} AND n < ${this.count - 1}`,
    ])()
  }

  update(table: RandomTable, columns: readonly DataColumn[], where: string): string {
    const changes = [
      `n = ${++this.count}`,
      ...(table.tenant === 'column' ? [`tenant = ${this.#dice.pick(TENANTS)}`] : []),
      ...columns.map((column) => `${column.name} = ${this.#value(column)}`),
    ]
    return `UPDATE ${table.name} SET ${changes.join(', ')} WHERE ${where}`
  }

  /** Where tenants share ids, it can insert several rows. */
  insert({ name, keyType, tenant, data }: RandomTable, id: number): string {
    const dice = this.#dice
    const count = tenant === 'key' && id >= 0 ? 1 + dice.below(TENANTS.length) : 1
    const key = keyType && this.#keyValue(keyType)
    const given = data.filter(({ isRequired }) => isRequired === true || !dice.oneIn(8))
    const rows = dice
      .shuffled(TENANTS)
      .slice(0, count)
      .map((owner) => ({
        id,
        n: ++this.count,
        ...(tenant !== 'none' && { tenant: owner }),
        ...(key !== undefined && { k: key }),
        ...Object.fromEntries(given.map((column) => [column.name, this.#value(column)])),
      }))
    const values = rows.map((row) => `(${Object.values(row).join(', ')})`)
    return `INSERT INTO ${name} (${Object.keys(rows[0]!).join(', ')}) VALUES ${values.join(', ')}`
  }

  #keyValue(type: ColumnType): string {
    return this.#dialect.literal(type, this.#dice.pick(type.values))
  }

  #value({ type, isRequired }: DataColumn): string {
    const dice = this.#dice
    if (!isRequired && dice.oneIn(6)) return 'NULL'
    const make = dice.oneIn(6) ? type.large : dice.oneIn(2) ? type.random : undefined
    return this.#dialect.literal(type, make?.(dice) ?? dice.pick(type.values))
  }
}
