import { linkKeys, linkMemory, linkValue } from '@samsa/config'
import type { LinkLoss, LinkMemory } from '@samsa/config'
import { readStatus, store } from './definitions.ts'
import { MAX_FINDING_LENGTH, MAX_FINDINGS } from './findings.ts'
import type { Findings } from './findings.ts'
import { backlogLosses, STALE_MS } from './losses.ts'
import { activeMirrors } from './round.ts'
import type { Round } from './round.ts'

type Context = Pick<Round, 'link' | 'stored' | 'mirrors' | 'target'>

interface Step {
  /** From its last complete run. */
  readonly losses: readonly LinkLoss[]
  readonly failingSinceMs?: number
}

/** A step that has never completed has copied nothing that one could rely on. */
const NEVER_COMPLETED: Step = { losses: [], failingSinceMs: -Infinity }

/**
 * What a cutover would leave behind, as of the last round that reached the source. A failover needs
 * that when the source is gone and this service may have restarted, so it is stored too.
 */
export class KnownLosses {
  #memory: LinkMemory | undefined
  #steps = new Map<string, Step>()
  /** The outline of what this service has stored. */
  #stored: string | undefined

  /** After a round that began at `atMs`, and in which the source responded. */
  async reached(context: Context, atMs: number, all: readonly Findings[]): Promise<LinkMemory> {
    const steps = new Map<string, Step>()
    const losses: LinkLoss[] = []
    for (const [what, { failure, ...result }] of all.flatMap((findings) => [...findings.steps])) {
      const former = this.#steps.get(what) ?? NEVER_COMPLETED
      const step: Step = failure === undefined ? result : { failingSinceMs: atMs, ...former }
      steps.set(what, step)
      for (const loss of step.losses) losses.push(loss)
      const failingForMs = atMs - (step.failingSinceMs ?? atMs)
      const kind = failingForMs === Infinity ? 'uncopied' : 'stale'
      if (failure !== undefined && failingForMs > STALE_MS)
        losses.push({ kind, text: failure, isTemporary: true })
    }
    this.#steps = steps
    return await this.#keep(context, { reachedAtMs: atMs, losses: limited(losses) })
  }

  /** After a round without a response. Undefined if the source has never responded. */
  async missed(context: Context): Promise<LinkMemory | undefined> {
    const memory = this.#memory ?? linkMemory(context.stored, context.link)
    if (memory === undefined) return undefined
    if (memory.isSilent === true) return await this.#keep(context, memory)
    // The leaders forget their backlog when they restart.
    const status = await readStatus(context.target).catch(() => undefined)
    if (status === undefined) return memory
    const active = activeMirrors(context)
    const backlog = backlogLosses(
      status.partitions.values().filter(({ topic }) => active.has(topic)),
    )
    const losses = limited([...memory.losses, ...backlog])
    return await this.#keep(context, { ...memory, isSilent: true, losses })
  }

  /** Times and counts change in every round, and are not worth a metadata record. */
  async #keep({ link, target }: Context, memory: LinkMemory): Promise<LinkMemory> {
    this.#memory = memory
    const concerns = memory.losses.map(({ kind, topic }) => [kind, topic])
    const outline = JSON.stringify([memory.isSilent, concerns])
    if (outline !== this.#stored)
      await store(target, [[linkKeys.memory(link), linkValue(memory)]]).then(
        () => (this.#stored = outline),
        // The next round tries again.
        () => {},
      )
    return memory
  }
}

/**
 * Those that do not fit become a loss of the whole link for each kind, so that no cutover overlooks
 * them, whichever kinds it accepts.
 */
function limited(losses: readonly LinkLoss[]): LinkLoss[] {
  const lastingFirst = [...new Map(losses.map((loss) => [loss.text, loss])).values()].sort(
    (a, b) => Number(a.isTemporary === true) - Number(b.isTemporary === true),
  )
  const shown = lastingFirst
    .slice(0, MAX_FINDINGS)
    .map((loss) => ({ ...loss, text: loss.text.slice(0, MAX_FINDING_LENGTH) }))
  // No flag overrides a divergence, which must not hold up the promotion of other topics.
  const others = Map.groupBy(lastingFirst.slice(MAX_FINDINGS), ({ kind }) =>
    kind === 'diverged' ? 'topic' : kind,
  )
  const summaries = Array.from(others, ([kind, own]) => ({
    kind,
    text: `There are more losses of the kind ${kind}: ${own.length}.`,
    isTemporary: own[0]?.isTemporary,
  }))
  return [...shown, ...summaries]
}
