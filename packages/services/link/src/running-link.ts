import { Admin, Cluster } from '@samsa/client'
import type { LinkReport, LinkSecrets } from '@samsa/config'
import type { World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { copyAcls } from './acls.ts'
import { readStatus } from './definitions.ts'
import { OffsetCopier, readGroups } from './group-offsets.ts'
import { checkPromoted, Obstacle, Promotion } from './promotion.ts'
import { activeMirrors, isOver } from './round.ts'
import type { Round } from './round.ts'
import type { SchemaCopier } from './schemas.ts'
import { sourceOptions } from './source.ts'
import { copyTopics } from './topics.ts'

/** Offsets are copied in every round. The rest takes at most a tenth of the time. */
const FULL_ROUND_MS = 5000
const FULL_ROUND_SHARE = 0.1
/** A report must fit into a string of the protocol. */
const MAX_PROBLEMS = 20
const MAX_PROBLEM_LENGTH = 400

/** The problems of some steps. */
class Findings {
  readonly notes = new Set<string>()
  readonly failures = new Set<string>()
  readonly note = (text: string): void => void this.notes.add(text)
  readonly fail = (text: string): void => void this.failures.add(text)

  /** A step that fails does not hold up the next. */
  async attempt(what: string, step: () => Promise<void>): Promise<void> {
    await step().catch((error: unknown) => this.fail(`${what}: ${messageOf(error)}`))
  }
}

type Basis = Omit<Round, 'note' | 'fail'>

/** Copies everything but the records for one link, in rounds. */
export class RunningLink {
  readonly #world: World
  readonly #link: string
  /** A string says why they cannot be used. */
  readonly #secrets: LinkSecrets | string
  readonly #target: Admin
  readonly #offsets = new OffsetCopier()
  readonly #promotion = new Promotion()
  #source: Admin | undefined
  #schemas: SchemaCopier | undefined
  #groups: readonly string[] = []
  #offsetsCopiedAtMs: number | undefined
  #full = { dueMs: 0, stored: '', findings: new Findings() }
  #isClosed = false

  constructor(world: World, link: string, secrets: LinkSecrets | string, target: Admin) {
    this.#world = world
    this.#link = link
    this.#secrets = secrets
    this.#target = target
  }

  /** Does not reject. */
  async round(given: Omit<Basis, 'link' | 'source' | 'target'>): Promise<LinkReport> {
    const { clock } = this.#world
    const link = this.#link
    const atMs = clock.nowMs()
    const findings = new Findings()
    let source: Admin | undefined
    let obstacle: string | undefined
    await findings.attempt('The source cannot be reached', async () => {
      source = await this.#connect()
    })
    if (source !== undefined) {
      const basis = { ...given, link, source, target: this.#target }
      await this.#copyOffsets(basis, findings, false)
      const text = JSON.stringify([...given.stored])
      if (text !== this.#full.stored || clock.monotonicMs() >= this.#full.dueMs)
        await this.#copyTheRest(basis)
      await findings.attempt('The promotion is delayed', async () => {
        try {
          await this.#promote(basis, findings)
        } catch (error) {
          if (!(error instanceof Obstacle)) throw error
          obstacle = error.message
        }
      })
    }
    const all = source === undefined ? [findings] : [findings, this.#full.findings]
    const problems = new Set([
      ...all.flatMap(({ failures }) => [...failures]),
      ...all.flatMap(({ notes }) => [...notes]),
    ])
    return {
      link,
      revision: given.settings.revision,
      atMs,
      isSourceReachable: source !== undefined,
      offsetsCopiedAtMs: this.#offsetsCopiedAtMs,
      problems: shortened([...problems]),
      obstacle: obstacle?.slice(0, MAX_PROBLEM_LENGTH),
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#source?.cluster.close()
  }

  async #connect(): Promise<Admin> {
    if (this.#isClosed) throw new Error('the link has stopped')
    if (typeof this.#secrets === 'string') throw new Error(this.#secrets)
    this.#source ??= new Admin(
      new Cluster(sourceOptions(this.#world, this.#link, this.#secrets.source)),
    )
    await this.#source.describeCluster()
    return this.#source
  }

  async #promote(basis: Basis, { note, fail, failures }: Findings): Promise<void> {
    const copyAll = async (): Promise<void> => {
      const last = new Findings()
      await this.#copyOffsets(basis, last, true)
      await this.#copyTheRest(basis)
      const [failure] = [...failures, ...last.failures, ...this.#full.findings.failures]
      if (failure !== undefined) throw new Obstacle(`this problem to end: ${failure}`)
    }
    const nowMs = this.#world.clock.monotonicMs()
    await this.#promotion.attempt({ ...basis, note, fail }, nowMs, copyAll)
  }

  async #copyOffsets(basis: Basis, findings: Findings, isLast: boolean): Promise<void> {
    const round = { ...basis, note: findings.note, fail: findings.fail }
    if (activeMirrors(round).size === 0) return
    const atMs = this.#world.clock.nowMs()
    await findings.attempt('The offsets of groups are not copied', async () => {
      const groups = (await readGroups(round, isLast)).filter(({ offsets }) => offsets.size > 0)
      this.#groups = groups.map(({ groupId }) => groupId)
      if (groups.length === 0) return
      const { partitions } = await readStatus(round.target)
      await this.#offsets.copy(round, groups, partitions, isLast)
    })
    if (findings.failures.size === 0) this.#offsetsCopiedAtMs = atMs
  }

  async #copyTheRest(basis: Basis): Promise<void> {
    const { clock } = this.#world
    const [startedMs, findings] = [clock.monotonicMs(), new Findings()]
    const round = { ...basis, note: findings.note, fail: findings.fail }
    await findings.attempt('Topics are not copied', () => copyTopics(round))
    if (!isOver(round)) {
      await findings.attempt('ACLs are not copied', () => copyAcls(round, this.#groups))
      await findings.attempt('Schemas are not copied', () => this.#copySchemas(round))
    }
    await checkPromoted(round).catch((error: unknown) =>
      findings.note(`The promoted topics are not checked at the source: ${messageOf(error)}`),
    )
    const pauseMs = Math.max(FULL_ROUND_MS, (clock.monotonicMs() - startedMs) / FULL_ROUND_SHARE)
    const dueMs = startedMs + (findings.failures.size > 0 ? FULL_ROUND_MS : pauseMs)
    this.#full = { dueMs, stored: JSON.stringify([...basis.stored]), findings }
  }

  async #copySchemas(round: Round): Promise<void> {
    const registries = typeof this.#secrets === 'string' ? undefined : this.#secrets.registries
    if (registries === undefined) return
    this.#schemas ??= new (await import('./schemas.ts')).SchemaCopier(this.#world, registries)
    await this.#schemas.copy(round)
  }
}

function shortened(problems: readonly string[]): string[] {
  const more = problems.length - MAX_PROBLEMS
  return [
    ...problems.slice(0, MAX_PROBLEMS).map((text) => text.slice(0, MAX_PROBLEM_LENGTH)),
    ...(more > 0 ? [`There are ${more} more problems.`] : []),
  ]
}
