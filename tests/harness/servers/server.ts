// A third-party server on loopback, with its data in a temporary folder.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cacheDir, lockCached } from '../artifacts.ts'
import { exited, mustRun, run, start } from '../children.ts'
import { eventually } from '../eventually.ts'

/** The `java` for servers that do not run on Java 25: Cassandra 5.0, Druid 33 and Pinot 0.11. */
export async function java17(): Promise<string> {
  return join(await condaPackage('openjdk', '17'), 'lib/jvm/bin/java')
}

/** For packages without a build for a newer one: ksqldb-client and confluent-kafka 2.9. */
export async function python312(): Promise<string> {
  return join(await condaPackage('python', '3.12'), 'bin/python3')
}

/**
 * Installs a package from conda-forge once, and returns its prefix. An installation that was
 * interrupted begins again. Rejects if `micromamba` is missing.
 */
export async function condaPackage(
  name: string,
  version: string,
  ...more: string[]
): Promise<string> {
  const prefix = join(cacheDir, `conda-${name}-${version}`)
  using _lock = await lockCached(prefix)
  const packages = [`${name}=${version}`, ...more]
  const list = join(prefix, 'installed.txt')
  if (existsSync(list) && readFileSync(list, 'utf8') === packages.join())
    return realpathSync(prefix)
  if ((await run('micromamba', ['--version'])).code !== 0)
    throw new Error(
      `${name} ${version} comes from conda-forge, which needs micromamba on the PATH. Install ` +
        'it as https://mamba.readthedocs.io describes, and run the suite again.',
    )
  rmSync(prefix, { recursive: true, force: true })
  const args = ['create', '-q', '-y', '-p', prefix, '--override-channels', '-c', 'conda-forge']
  await mustRun('micromamba', [...args, ...packages], { timeoutMs: 900_000 })
  writeFileSync(list, packages.join())
  return realpathSync(prefix)
}

interface Command {
  readonly program: string
  readonly args: readonly string[]
  readonly env?: NodeJS.ProcessEnv
  /** The user and the group of a server that refuses to run as root. */
  readonly uid?: number
  readonly gid?: number
}

export abstract class Server implements AsyncDisposable {
  readonly dir = mkdtempSync(join(tmpdir(), 'samsa-interop-server-'))
  readonly port: number
  #child: ChildProcessWithoutNullStreams | undefined

  constructor(port: number) {
    this.port = port
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  protected abstract command(): Promise<Command>

  /** Throws until the server is ready. */
  protected abstract probe(): Promise<void>

  async start(): Promise<this> {
    const { program, args, env, uid, gid } = await this.command()
    if (uid !== undefined) await mustRun('chown', ['-R', `${uid}:${gid}`, this.dir])
    const child = (this.#child = start(program, args, {
      cwd: this.dir,
      uid,
      gid,
      env: { ...process.env, ...env },
    }))
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => (output = `${output}${chunk}`.slice(-3000)))
    await eventually(
      `${program} is ready`,
      async () => void (child.exitCode ?? (await this.probe())),
      400_000,
    )
    if (child.exitCode === null) return this
    await this.remove()
    throw new Error(`${program} ended at start\n${output}`)
  }

  /** kill -9. */
  async kill(): Promise<void> {
    if (this.#child?.kill('SIGKILL')) await exited(this.#child)
  }

  async remove(): Promise<void> {
    await this.kill()
    rmSync(this.dir, { recursive: true, force: true, maxRetries: 3 })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.remove()
  }
}
