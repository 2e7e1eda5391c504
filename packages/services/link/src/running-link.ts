import { Admin, Cluster } from '@samsa/client'
import type { ClusterDescription } from '@samsa/client'
import { linkKeys } from '@samsa/config'
import type { LinkLoss, LinkReport, LinkSecrets } from '@samsa/config'
import type { World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { copyAcls } from './acls.ts'
import { CommitGate } from './commit-gate.ts'
import { readStatus } from './definitions.ts'
import { subjectScopes } from './finality.ts'
import { Findings, MAX_FINDING_LENGTH, shortened } from './findings.ts'
import { OffsetCopier, readGroups } from './group-offsets.ts'
import { KnownLosses } from './known-losses.ts'
import { checkPartitions } from './partition-checks.ts'
import { PlatformState } from './platform-state.ts'
import { Obstacle, Promotion } from './promotion.ts'
import { checkReadable } from './reversal.ts'
import { activeMirrors, isOver } from './round.ts'
import type { Round } from './round.ts'
import type { SchemaCopier } from './schemas.ts'
import { sourceOptions } from './source.ts'
import { StrandedReporter } from './stranded.ts'
import { copyTopics } from './topics.ts'

/** Offsets are copied in every round. The rest takes at most a tenth of the time. */
const FULL_ROUND_MS = 5000
const FULL_ROUND_SHARE = 0.1

type Basis = Omit<Round, 'note' | 'fail' | 'lose'>

/** Copies everything but the records for one link, in rounds. */
export class RunningLink {
  readonly #world: World
  readonly #link: string
  /** A string says why they cannot be used. */
  readonly #secrets: LinkSecrets | string
  readonly #target: Admin
  readonly #gate = new CommitGate()
  readonly #offsets = new OffsetCopier()
  readonly #promotion = new Promotion()
  readonly #losses = new KnownLosses()
  readonly #stranded = new StrandedReporter()
  #source: Admin | undefined
  #sourceClusterId: string | undefined
  #platform: PlatformState | undefined
  #schemas: SchemaCopier | undefined
  #groups: readonly string[] = []
  #offsetsCopiedAtMs: number | undefined
  #full = { dueMs: 0, tookMs: 0, stored: '', findings: new Findings() }
  #isClosed = false

  constructor(world: World, link: string, secrets: LinkSecrets | string, target: Admin) {
    this.#world = world
    this.#link = link
    this.#secrets = secrets
    this.#target = target
  }

  /** Does not reject. */
  async round(given: Omit<Basis, 'link' | 'source' | 'target'>): Promise<LinkReport> {
    const link = this.#link
    const atMs = this.#world.clock.nowMs()
    const findings = new Findings()
    let obstacle: string | undefined
    let source = await this.#reach(findings)
    if (source !== undefined) {
      const basis = { ...given, link, source, target: this.#target }
      if (given.settings.awaitsReversal === true) await this.#awaitReversal(basis, findings)
      else obstacle = await this.#copy(basis, findings)
      // What has failed because the source died in this round is not known to be missing.
      if (findings.failures.size + this.#full.findings.failures.size > 0)
        source = await this.#reach(findings)
    }
    const all = source === undefined ? [findings] : [findings, this.#full.findings]
    const context = { ...given, link, target: this.#target }
    const memory = await (source === undefined
      ? this.#losses.missed(context)
      : this.#losses.reached(context, atMs, all))
    const problems = new Set([
      ...all.flatMap(({ failures }) => [...failures]),
      ...all.flatMap(({ notes }) => [...notes]),
    ])
    return {
      link,
      revision: given.settings.revision,
      atMs,
      isSourceReachable: source !== undefined,
      sourceClusterId: this.#sourceClusterId,
      offsetsCopiedAtMs: this.#offsetsCopiedAtMs,
      problems: shortened([...problems]),
      memory,
      obstacle: obstacle?.slice(0, MAX_FINDING_LENGTH),
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#source?.cluster.close()
  }

  async #reach({ failures }: Findings): Promise<Admin | undefined> {
    try {
      return await this.#connect()
    } catch (error) {
      failures.add(`The source cannot be reached: ${messageOf(error)}`)
      return undefined
    }
  }

  async #connect(): Promise<Admin> {
    if (this.#isClosed) throw new Error('the link has stopped')
    if (typeof this.#secrets === 'string') throw new Error(this.#secrets)
    this.#source ??= new Admin(
      new Cluster(sourceOptions(this.#world, this.#link, this.#secrets.source)),
    )
    this.#platform ??= new PlatformState(this.#world, this.#secrets, this.#source)
    const theirs = await this.#source.describeCluster()
    const isNew = theirs.clusterId !== this.#sourceClusterId
    if (isNew && isSameCluster(theirs, await this.#target.describeCluster()))
      throw new Error('its address leads to the cluster that has the link')
    this.#sourceClusterId = theirs.clusterId ?? undefined
    return this.#source
  }

  async #awaitReversal(basis: Basis, findings: Findings): Promise<void> {
    this.#full = { dueMs: 0, tookMs: 0, stored: '', findings: new Findings() }
    await findings.attempt('The permissions are not checked', () =>
      checkReadable(roundOf(basis, findings)),
    )
  }

  /** Returns what a promotion waits for. */
  async #copy(basis: Basis, findings: Findings): Promise<string | undefined> {
    await this.#copyOffsets(basis, findings, false)
    const isDue = this.#world.clock.monotonicMs() >= this.#full.dueMs
    if (isDue || outlineOf(basis) !== this.#full.stored) await this.#copyTheRest(basis)
    return await this.#promote(basis, findings)
  }

  async #promote(basis: Basis, findings: Findings): Promise<string | undefined> {
    const copyAll = async (): Promise<LinkLoss[]> => {
      const last = new Findings()
      await this.#copyOffsets(basis, last, true)
      await this.#copyTheRest(basis, true)
      const [failure] = [...findings.failures, ...last.failures, ...this.#full.findings.failures]
      if (failure !== undefined) throw new Obstacle(`this problem to end: ${failure}`)
      return [...last.steps.values(), ...this.#full.findings.steps.values()].flatMap(
        ({ losses }) => losses,
      )
    }
    const nowMs = this.#world.clock.monotonicMs()
    try {
      await this.#promotion.attempt(roundOf(basis, findings), nowMs, copyAll)
    } catch (error) {
      if (error instanceof Obstacle) return error.message
      findings.failures.add(`The promotion is delayed: ${messageOf(error)}`)
    }
    return undefined
  }

  async #copyOffsets(basis: Basis, findings: Findings, isLast: boolean): Promise<void> {
    const round = roundOf(basis, findings)
    if (activeMirrors(round).size === 0) {
      this.#groups = []
      this.#platform?.forgetGroups()
      return
    }
    const atMs = this.#world.clock.nowMs()
    await findings.attempt('The offsets of groups are not copied', async () => {
      const groups = (await readGroups(round, isLast)).filter(({ offsets }) => offsets.size > 0)
      this.#groups = groups.map(({ groupId }) => groupId)
      if (groups.length === 0) return
      const covered = await this.#gate.pass(round, groups, isLast)
      const { partitions } = await readStatus(round.target)
      await this.#offsets.copy(round, covered, partitions, isLast)
    })
    if (findings.failures.size === 0) this.#offsetsCopiedAtMs = atMs
    await this.#platform?.copyProgress(round, findings, isLast)
  }

  async #copyTheRest(basis: Basis, isLast = false): Promise<void> {
    const { clock } = this.#world
    const [startedMs, findings] = [clock.monotonicMs(), new Findings()]
    const round = roundOf(basis, findings)
    if (!isOver(round)) {
      await findings.attempt('Topics are not copied', () => copyTopics(round, clock.nowMs()))
      const groups = [...this.#groups, ...(this.#platform?.shareGroups ?? [])]
      await findings.attempt('ACLs are not copied', () => copyAcls(round, groups))
      await findings.attempt('Schemas are not copied', () => this.#copySchemas(round))
      await findings.attempt('The partitions are not checked', () => checkPartitions(round))
      await this.#platform?.copyTheRest(round, findings, this.#groups, isLast)
    }
    await this.#stranded
      .report(round)
      .catch((error: unknown) =>
        findings.note(`The promoted topics are not checked at the source: ${messageOf(error)}`),
      )
    // One slow round may only have waited for a service that was starting.
    const tookMs = clock.monotonicMs() - startedMs
    const pauseMs = Math.max(FULL_ROUND_MS, Math.min(tookMs, this.#full.tookMs) / FULL_ROUND_SHARE)
    const dueMs = startedMs + (findings.failures.size > 0 ? FULL_ROUND_MS : pauseMs)
    this.#full = { dueMs, tookMs, stored: outlineOf(basis), findings }
  }

  async #copySchemas(round: Round): Promise<void> {
    const registries = typeof this.#secrets === 'string' ? undefined : this.#secrets.registries
    if (registries === undefined) return
    this.#schemas ??= new (await import('./schemas.ts')).SchemaCopier(this.#world, registries)
    await this.#schemas.copy(round, subjectScopes(round))
  }
}

/** A change of it starts a full round. */
function outlineOf({ stored }: Basis): string {
  return JSON.stringify([...stored].filter(([key]) => !key.startsWith(linkKeys.memory(''))))
}

function roundOf(basis: Basis, { note, fail, lose }: Findings): Round {
  return { ...basis, note, fail, lose }
}

/** Clusters that were set up from one example can have the same id. */
function isSameCluster(one: ClusterDescription, other: ClusterDescription): boolean {
  const addresses = new Set(one.nodes.map(({ host, port }) => `${host}:${port}`))
  return (
    one.clusterId === other.clusterId &&
    other.nodes.some(({ host, port }) => addresses.has(`${host}:${port}`))
  )
}
