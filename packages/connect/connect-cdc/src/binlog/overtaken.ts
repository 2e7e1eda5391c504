// A MariaDB GTID normally stands for all earlier ones of its domain. But what a replica writes on
// its own is overtaken by transactions of its primary with the same or lower numbers. Another server
// can then have the later GTIDs without it, and its set of GTIDs does not show that.
import { GtidSet } from './gtid-set.ts'

const sourceOf = (gtid: string): string => gtid.slice(0, gtid.lastIndexOf('-') + 1)
const domainOf = (gtid: string): string => gtid.slice(0, gtid.indexOf('-') + 1)
const sequenceOf = (gtid: string): bigint => BigInt(gtid.slice(gtid.lastIndexOf('-') + 1))

/** Finds the last transaction of each server that has changed a captured table and was overtaken. */
export class Overtaken {
  /** As a position has them. */
  gtids: string | undefined
  /** By domain, the source of the last transactions, if these have changed no captured table. */
  readonly #harmless = new Map<string, string>()
  #source = ''

  constructor(gtids: string | undefined) {
    this.gtids = gtids
  }

  /** `before` are the transactions before `gtid`. */
  add(gtid: string, before: GtidSet, isCaptured: boolean): void {
    if (gtid.includes(':')) return
    const [domain, source] = [domainOf(gtid), sourceOf(gtid)]
    if (source !== this.#source) {
      const last = lastOfDomains(before).find((other) => other.startsWith(domain))
      const isOvertaken = last !== undefined && sequenceOf(last) >= sequenceOf(gtid)
      if (isOvertaken && this.#harmless.get(domain) !== sourceOf(last))
        this.gtids = new GtidSet(`${this.gtids ?? ''},${last}`).toString()
      if (!last?.startsWith(source)) this.#harmless.set(domain, source)
      this.#source = source
    }
    if (isCaptured) this.#harmless.delete(domain)
  }
}

const lastOfDomains = (gtids: GtidSet): string[] => gtids.lastOfDomains().split(',')

/** The GTIDs of a position that is after `gtid` in its domain, and after `read` in the others. */
export const rewindTo = (gtid: string, read: GtidSet): string =>
  [...lastOfDomains(read).filter((other) => !other.startsWith(domainOf(gtid))), gtid].join()
