/** A firewall rule that rejects new connections. Open ones continue. */
export interface Refusal {
  /** The names of the machines that connect, and of those that they connect to. */
  readonly from: readonly string[]
  readonly to: readonly string[]
  /** Absent: all ports. */
  readonly port?: number
}

/** A TCP proxy on a machine, through which its connections with other machines pass. */
export interface Sidecar {
  /** Whether outgoing connections pass through it too. Incoming ones always do. */
  readonly isOutbound: boolean
  /** While false, it refuses new connections. */
  isRunning: boolean
}

/** `close`: a proxy accepts the connection, fails to pass it on, and closes it. */
export type Verdict = 'accept' | 'refuse' | 'close'

/** The address from which a sidecar connects to the process beside it, as in Istio. */
export const SIDECAR_ADDRESS = '127.0.0.6'

/** The firewalls and proxies between the machines. */
export class Middleboxes {
  readonly refusals = new Set<Refusal>()
  /** By the name of the machine. */
  readonly sidecars = new Map<string, Sidecar>()

  /** What the client sees when it connects. */
  verdict(from: string, to: string, port: number, isListening: boolean): Verdict {
    if (from === to) return isListening ? 'accept' : 'refuse'
    const verdict = this.#arrival(from, to, port, isListening)
    const own = this.sidecars.get(from)
    if (own?.isOutbound !== true) return verdict
    if (!own.isRunning) return 'refuse'
    return verdict === 'accept' ? 'accept' : 'close'
  }

  #arrival(from: string, to: string, port: number, isListening: boolean): Verdict {
    for (const rule of this.refusals) {
      const isBetween = rule.from.includes(from) && rule.to.includes(to)
      if (isBetween && (rule.port ?? port) === port) return 'refuse'
    }
    const sidecar = this.sidecars.get(to)
    if (sidecar?.isRunning === false) return 'refuse'
    if (isListening) return 'accept'
    return sidecar === undefined ? 'refuse' : 'close'
  }
}
