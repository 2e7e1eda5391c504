// Global transaction ids (GTIDs) name a transaction on all servers of a replica set.

/** Both ends are included. */
export type Range = readonly [first: bigint, last: bigint]

const MARIADB = /^(\d+-\d+)-(\d+)$/
const MYSQL = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}((:[a-z_]\w*)?:\d+(-\d+)?)+$/

const isMariadb = (source: string): boolean => source.length < 36
const domainOf = (gtid: string): string => gtid.slice(0, gtid.indexOf('-'))

/**
 * Transactions by their source. In MySQL's `UUID:1-5:8:tag:1`, a source is a UUID with or without a
 * tag. In MariaDB's `DOMAIN-SERVER-SEQUENCE` it is a domain and a server, and the GTID also stands
 * for their earlier transactions.
 */
export class GtidSet {
  /** The source that was added last comes last. Ranges are sorted and do not touch. */
  readonly sources = new Map<string, readonly Range[]>()

  constructor(text = '') {
    this.add(text)
  }

  /** Adds a GTID, or a set with commas. Throws a SyntaxError. */
  add(text: string): void {
    for (const part of text.toLowerCase().match(/[^,\s]+/g) ?? []) {
      const [, source, sequence = ''] = MARIADB.exec(part) ?? []
      if (source !== undefined) this.#addRange(source, 0n, BigInt(sequence))
      else if (MYSQL.test(part)) this.#addMysql(part)
      else throw new SyntaxError(`"${part}" is not a GTID`)
    }
  }

  includes(other: GtidSet): boolean {
    const has = (source: string, [first, last]: Range): boolean =>
      this.sources.get(source)?.some(([from, to]) => from <= first && last <= to) === true
    return other.sources
      .entries()
      .every(([source, ranges]) => ranges.every((range) => has(source, range)))
  }

  /** The transactions that both have. MariaDB's are ordered by their sequence numbers. */
  intersection(other: GtidSet): GtidSet {
    const common = new GtidSet()
    const parts = [...this.sources].flatMap(([source, ranges]) =>
      ranges.flatMap(([first, last]) =>
        (other.sources.get(source) ?? []).map(([from, to]) => ({
          source,
          first: from > first ? from : first,
          last: to < last ? to : last,
        })),
      ),
    )
    for (const { source, first, last } of parts.sort((a, b) => Number(a.last - b.last)))
      if (first <= last) common.#addRange(source, first, last)
    return common
  }

  /** The transactions that a server was the first to commit. */
  writtenBy({ id, uuid }: { readonly id: number; readonly uuid: string | undefined }): GtidSet {
    const own = new GtidSet()
    for (const [source, ranges] of this.sources)
      if (isMariadb(source) ? source.endsWith(`-${id}`) : source.split(':')[0] === uuid)
        own.sources.set(source, ranges)
    return own
  }

  /** For MariaDB: the last GTID of each domain, which is where a replica continues. */
  lastOfDomains(): string {
    return [...new Map(this.#entries().map((gtid) => [domainOf(gtid), gtid])).values()].join()
  }

  toString(): string {
    return this.#entries().join()
  }

  #entries(): string[] {
    return Array.from(this.sources, ([source, ranges]) =>
      isMariadb(source)
        ? `${source}-${ranges[0]?.[1]}`
        : `${source}:${ranges.map(([first, last]) => `${first}-${last}`).join(':')}`,
    )
  }

  #addMysql(text: string): void {
    const [uuid = '', ...items] = text.split(':')
    let source = uuid
    for (const item of items) {
      const [first = '', last = first] = item.split('-')
      if (/^\d/.test(item)) this.#addRange(source, BigInt(first), BigInt(last))
      else source = `${uuid}:${item}`
    }
  }

  #addRange(source: string, first: bigint, last: bigint): void {
    const ranges = this.sources.get(source) ?? []
    const before = ranges.filter(([, to]) => to + 1n < first)
    const after = ranges.filter(([from]) => from - 1n > last)
    const touched = ranges.slice(before.length, ranges.length - after.length)
    const [from, to] = [touched[0]?.[0] ?? first, touched.at(-1)?.[1] ?? last]
    this.sources.delete(source)
    this.sources.set(source, [
      ...before,
      [from < first ? from : first, to > last ? to : last],
      ...after,
    ])
  }
}
