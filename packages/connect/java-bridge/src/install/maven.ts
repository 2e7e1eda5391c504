// Maven resolves dependencies, so that mirrors, proxies and credentials work as in any Java build.
import { hash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join, resolve } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { nodeWeb } from '@samsa/node-runtime'
import { basicAuthorization, messageOf } from '@samsa/stdx'
import { XMLParser } from 'fast-xml-parser'
import { fillFolder, inScratch, QUICK_JVM, runProgram } from '../runtime.ts'
import { unzip } from './zip.ts'

const CENTRAL = 'https://repo.maven.apache.org/maven2'
const MAVEN = 'apache-maven-3.9.11'
const MAVEN_PATH = `org/apache/maven/apache-maven/3.9.11/${MAVEN}-bin.zip`
const MAVEN_SHA256 = '0d7125e8c91097b36edb990ea5934e6c68b4440eef4ea96510a0f6815e7eeadb'
const DOWNLOAD_TIMEOUT_MS = 600_000
const COPY_GOAL = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies'

export interface Coordinates {
  readonly groupId: string
  readonly artifactId: string
  readonly version: string
  readonly type: string
  readonly classifier: string
}

export interface MavenOptions {
  readonly java: string
  /** Where Maven itself is kept, if the machine has none. */
  readonly dir: string
  /** `URL`, or `ID::URL` with the id of a `<server>` in the settings. They come before Central. */
  readonly repositories: readonly string[]
  /** By default `~/.m2/settings.xml`. */
  readonly settings?: string | undefined
}

interface Repository {
  readonly id: string
  readonly url: string
}

/** `GROUP:ARTIFACT[:TYPE[:CLASSIFIER]]:VERSION`; undefined for any other text. */
export function parseCoordinates(text: string): Coordinates | undefined {
  if (!/^\w[\w.-]*(:\w[\w.+-]*){2,4}$/.test(text)) return undefined
  const parts = text.split(':')
  const version = parts.pop() ?? ''
  const [groupId = '', artifactId = '', type = 'jar', classifier = ''] = parts
  return { groupId, artifactId, version, type, classifier }
}

/** The name that `copyArtifacts` gives to the file. */
export function fileNameOf({
  groupId,
  artifactId,
  version,
  type,
  classifier,
}: Coordinates): string {
  return `${groupId}.${artifactId}-${version}${classifier && `-${classifier}`}.${type}`
}

/**
 * Copies artifacts and what they need at run time into a folder, except the dependencies in
 * `excluded` (`GROUP:ARTIFACT`, each may be `*`). Rejects if a checksum is wrong or missing.
 */
export async function copyArtifacts(
  options: MavenOptions,
  artifacts: readonly Coordinates[],
  excluded: readonly string[],
  folder: string,
): Promise<void> {
  await inScratch(join(options.dir, 'maven'), async (cwd) => {
    await writeFile(join(cwd, 'pom.xml'), buildPom(artifacts, excluded, repositoriesOf(options)))
    // Maven takes flags and extensions from the nearest such folder, also one of another user.
    await mkdir(join(cwd, '.mvn'))
    const args = [
      ...['--batch-mode', '--quiet', '--strict-checksums', '--update-snapshots', COPY_GOAL],
      ...['-DincludeScope=runtime', '-Dmdep.prependGroupId', `-DoutputDirectory=${folder}`],
      ...(options.settings === undefined ? [] : ['--settings', resolve(options.settings)]),
    ]
    const flags = `${QUICK_JVM.join(' ')} ${process.env['MAVEN_OPTS'] ?? ''}`.trim()
    const env = { ...process.env, MAVEN_OPTS: flags }
    const { code, output } = await runProgram('mvn', args, { cwd, env }).catch(async () => {
      const launcher = await ownMaven(options, cwd)
      return await runProgram(options.java, [...flags.split(/\s+/), ...launcher, ...args], { cwd })
    })
    if (code === 0) return
    // The rest only says how to run Maven again.
    const [reason] = stripVTControlCharacters(output).replaceAll('[ERROR] ', '').split('-> [Help')
    throw new Error(
      `Maven has failed: ${reason?.trim()}\n--repository URL adds a repository, and --exclude GROUP:ARTIFACT leaves a dependency out`,
    )
  })
}

function repositoriesOf({ repositories }: MavenOptions): Repository[] {
  return repositories.map((text, index) => {
    const [, id = `repository-${index}`, url = ''] = /^(?:([\w.-]+)::)?(.*)$/s.exec(text) ?? []
    if (!/^(https?|file):\/\//.test(url))
      throw new Error(`The repository ${text} is neither URL nor ID::URL`)
    return { id, url }
  })
}

function buildPom(
  artifacts: readonly Coordinates[],
  excluded: readonly string[],
  repositories: readonly Repository[],
): string {
  const tag = (name: string, ...content: string[]): string =>
    `<${name}>${content.join('')}</${name}>`
  const fields = (values: object): string[] =>
    Object.entries(values).map(([name, text]) =>
      tag(name, text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')),
    )
  const exclusion = (text: string): string => {
    const [groupId, artifactId = '*'] = text.split(':')
    return tag('exclusion', ...fields({ groupId, artifactId }))
  }
  const dependencies = artifacts.map((artifact) => {
    // An archive has its dependencies in it.
    const exclusions = (artifact.type === 'zip' ? ['*:*'] : excluded).map(exclusion)
    return tag('dependency', ...fields(artifact), tag('exclusions', ...exclusions))
  })
  const each = (name: string): string[] =>
    repositories.map((repository) => tag(name, ...fields(repository)))
  return tag(
    'project',
    ...fields({ modelVersion: '4.0.0', groupId: 'samsa', artifactId: 'install', version: '1' }),
    tag('dependencies', ...dependencies),
    tag('repositories', ...each('repository')),
    tag('pluginRepositories', ...each('pluginRepository')),
  )
}

/** Downloads Maven once. Returns the arguments with which `java` starts it. */
async function ownMaven(options: MavenOptions, project: string): Promise<string[]> {
  const folder = join(options.dir, MAVEN)
  if (!existsSync(folder))
    await fillFolder(folder, async (target) => {
      const zip = join(project, 'maven.zip')
      await writeFile(zip, await downloadMaven(options))
      await unzip(zip, target)
    })
  const home = join(folder, MAVEN)
  return [
    ...['-cp', join(home, 'boot', '*'), `-Dclassworlds.conf=${join(home, 'bin', 'm2.conf')}`],
    ...[`-Dmaven.home=${home}`, `-Dmaven.multiModuleProjectDirectory=${project}`],
    'org.codehaus.plexus.classworlds.launcher.Launcher',
  ]
}

async function downloadMaven(options: MavenOptions): Promise<Buffer> {
  const path = options.settings ?? join(homedir(), '.m2', 'settings.xml')
  const settings = await readFile(path, 'utf8').catch(() => '')
  const failures: string[] = []
  for (const repository of [...repositoriesOf(options), { id: 'central', url: CENTRAL }]) {
    const { url, authorization } = locate(settings, repository)
    try {
      const chunks: Uint8Array[] = []
      const { status } = await nodeWeb.request({
        url: `${url.replace(/\/$/, '')}/${MAVEN_PATH}`,
        headers: authorization === undefined ? {} : { authorization },
        timeoutMs: DOWNLOAD_TIMEOUT_MS,
        followsRedirects: true,
        onBody: (chunk) => void chunks.push(chunk),
      })
      if (status !== 200) throw new Error(`status ${status}`)
      const bytes = Buffer.concat(chunks)
      if (hash('sha256', bytes) === MAVEN_SHA256) return bytes
      throw new Error('the checksum is wrong')
    } catch (error) {
      failures.push(`${url}: ${messageOf(error)}`)
    }
  }
  throw new Error(
    `Cannot download Maven (${failures.join('; ')}). Put mvn on the PATH, or name a --repository`,
  )
}

/** Applies the mirrors and the plain passwords of a settings.xml to a repository. */
export function locate(
  settings: string,
  repository: Repository,
): { url: string; authorization: string | undefined } {
  const { mirrors, servers } = parseSettings(settings)
  const findMirror = (...patterns: string[]) =>
    mirrors?.mirror?.find(({ mirrorOf = '' }) => {
      const listed = mirrorOf.split(/\s*,\s*/)
      return patterns.some((one) => listed.includes(one)) && !listed.includes(`!${repository.id}`)
    })
  const { id, url } = {
    ...repository,
    ...(findMirror(repository.id) ?? findMirror('*', 'external:*')),
  }
  const { username, password = '' } = servers?.server?.find((server) => server.id === id) ?? {}
  return { url, authorization: username && basicAuthorization(username, password) }
}

interface Settings {
  readonly mirrors?: { mirror?: (Repository & { mirrorOf?: string })[] }
  readonly servers?: { server?: { id?: string; username?: string; password?: string }[] }
}

function parseSettings(xml: string): Settings {
  const parser = new XMLParser({
    parseTagValue: false,
    // Also turns on references by number, such as &#35;.
    htmlEntities: true,
    isArray: (name) => name === 'mirror' || name === 'server',
    tagValueProcessor: (_, text) =>
      text.replaceAll(/\$\{env\.(\w+)\}/g, (whole, variable) => process.env[variable] ?? whole),
  })
  return parser.parse(xml).settings ?? {}
}
