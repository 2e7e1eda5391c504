// Replica sets of MongoDB, and their failovers.
import { cpSync, mkdirSync } from 'node:fs'
import { MongoClient } from 'mongodb'
import { eventually } from '../../../harness/eventually.ts'
import { freePort } from '../../../harness/nodes.ts'
import { condaPackage, Server } from '../../../harness/servers/server.ts'

/** A `mongod` that has not joined its set yet, or a `mongos`. */
export class Member extends Server {
  readonly host = `127.0.0.1:${this.port}`
  readonly #program: string
  readonly #flags: readonly string[]

  constructor(port: number, program: string, flags: readonly string[]) {
    super(port)
    this.#program = program
    this.#flags = flags
  }

  protected async command() {
    const storage = ['--dbpath', this.dir, '--wiredTigerCacheSizeGB=0.25']
    return {
      program: `${await condaPackage('mongodb', '8.0.23')}/bin/${this.#program}`,
      args: ['--bind_ip=127.0.0.1', `--port=${this.port}`, '--nounixsocket', ...this.#flags].concat(
        this.#program === 'mongod' ? storage : [],
      ),
    }
  }

  protected async probe(): Promise<void> {
    await this.run({ ping: 1 })
  }

  /** Waits until it is the primary, or a secondary. */
  becomes(role: 'isWritablePrimary' | 'secondary'): Promise<void> {
    return eventually(`${this.host} has ${role}`, async () => {
      const hello = await this.run({ hello: 1 })
      return hello[role] ? undefined : JSON.stringify(hello)
    })
  }

  /** Starts again with the files of a folder, or with none. */
  async restore(folder?: string): Promise<void> {
    await this.remove()
    if (folder) cpSync(folder, this.dir, { recursive: true })
    else mkdirSync(this.dir)
    await this.start()
  }

  async run(command: object) {
    await using client = new MongoClient(`mongodb://${this.host}/?directConnection=true`)
    return await client.db('admin').command(command)
  }
}

export async function startSet(
  stack: AsyncDisposableStack,
  name: string,
  size: number,
  ...flags: string[]
) {
  const members: Member[] = []
  while (members.length < size)
    members.push(stack.use(new Member(await freePort(), 'mongod', [`--replSet=${name}`, ...flags])))
  await Promise.all(members.map((member) => member.start()))
  const hosts = members.map(({ host }, _id) => ({ _id, host }))
  const settings = { electionTimeoutMillis: 3000 }
  await members[0]!.run({ replSetInitiate: { _id: name, members: hosts, settings } })
  return { members, hosts: members.map(({ host }) => host).join() }
}

interface Seat {
  readonly _id: number
  readonly host: string
}

/** A replica set of two members. */
export class Pair {
  primary: Member
  secondary: Member
  readonly uri: string

  private constructor(primary: Member, secondary: Member) {
    this.primary = primary
    this.secondary = secondary
    this.uri = `mongodb://${primary.host},${secondary.host}/?replicaSet=rs`
  }

  static async start(stack: AsyncDisposableStack): Promise<Pair> {
    const create = async (): Promise<Member> =>
      stack.use(new Member(await freePort(), 'mongod', ['--replSet=rs']))
    const pair = new Pair(await create(), await create())
    await Promise.all([pair.primary.start(), pair.secondary.start()])
    // Only a test changes the primary, also on a starved machine.
    const settings = { electionTimeoutMillis: 600_000, heartbeatIntervalMillis: 500 }
    const members = [{ _id: 0, host: pair.primary.host }]
    await pair.primary.run({ replSetInitiate: { _id: 'rs', members, settings } })
    await pair.primary.becomes('isWritablePrimary')
    // A majority that changes would change the implicit default.
    await pair.primary.run({ setDefaultRWConcern: 1, defaultWriteConcern: { w: 'majority' } })
    await pair.#join()
    return pair
  }

  /** An election, which loses nothing. */
  async elect(): Promise<void> {
    await eventually('the secondary wins', async () => {
      await this.secondary.run({ replSetStepUp: 1 })
      return undefined
    })
    await this.#swap()
  }

  /** Takes the secondary's vote, so that writes are committed without it. */
  detach(): Promise<void> {
    return this.#reconfigure(this.primary, (members) =>
      members.map((member) =>
        member.host === this.secondary.host ? { ...member, votes: 0, priority: 0 } : member,
      ),
    )
  }

  /** Kills the primary, and makes the detached and killed secondary the only member. */
  async force(): Promise<void> {
    await this.primary.kill()
    await this.secondary.start()
    const alone = (members: Seat[]): Seat[] =>
      members
        .filter(({ host }) => host === this.secondary.host)
        .map((member) => ({ ...member, votes: 1, priority: 1 }))
    await this.#reconfigure(this.secondary, alone, true)
    await this.#swap()
  }

  /** Empties the member that `force` has removed, and adds it again. */
  async rejoin(): Promise<void> {
    await this.secondary.restore()
    await this.#join()
  }

  async #swap(): Promise<void> {
    ;[this.primary, this.secondary] = [this.secondary, this.primary]
    await this.primary.becomes('isWritablePrimary')
  }

  async #join(): Promise<void> {
    await this.#reconfigure(this.primary, ([own]) => [
      own!,
      { _id: own!._id + 1, host: this.secondary.host },
    ])
    await this.secondary.becomes('secondary')
    await eventually('the secondary has a vote', async () => {
      const { votingMembersCount } = await this.primary.run({ replSetGetStatus: 1 })
      return votingMembersCount === 2 ? undefined : 'not yet'
    })
  }

  #reconfigure(at: Member, change: (members: Seat[]) => Seat[], force = false): Promise<void> {
    return eventually('the replica set takes its members', async () => {
      const { config } = await at.run({ replSetGetConfig: 1 })
      const next = { ...config, version: config.version + 1, members: change(config.members) }
      await at.run({ replSetReconfig: next, force })
      return undefined
    })
  }
}
