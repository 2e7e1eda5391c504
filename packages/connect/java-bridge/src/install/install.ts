// `samsa connect install` and `uninstall`.
import { existsSync, statSync } from 'node:fs'
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { basename, join, resolve } from 'node:path'
import { KAFKA_VERSION, present } from '@samsa/stdx'
import { digestFiles, digestOf, MANIFEST, pluginsFolder, readPlugins } from '../folder.ts'
import type { JavaClass, JavaPlugin } from '../folder.ts'
import {
  buildClassPath,
  fillFolder,
  findJava,
  inScratch,
  jarsFolder,
  QUICK_JVM,
  runProgram,
} from '../runtime.ts'
import { copyArtifacts, fileNameOf, parseCoordinates } from './maven.ts'
import type { MavenOptions } from './maven.ts'
import { unzip } from './zip.ts'

export { readPlugins }

const WORKER_ARTIFACTS = [
  `org.apache.kafka:connect-runtime:${KAFKA_VERSION}`,
  'org.apache.logging.log4j:log4j-slf4j-impl:2.26.1',
  'org.apache.logging.log4j:log4j-core:2.26.1',
]
/** The worker has these, and a second version of them would only conflict. */
const PROVIDED = ['api', 'runtime', 'json', 'transforms']
  .map((part) => `org.apache.kafka:connect-${part}`)
  .concat('org.apache.kafka:kafka-clients')
const COMPILER_ARTIFACT = 'org.eclipse.jdt:ecj:3.46.100'

export interface InstallOptions extends Omit<MavenOptions, 'java'> {
  /** By default that of the first source, without its version. */
  readonly name?: string | undefined
  /** Of the first source. */
  readonly sha256?: string | undefined
  /** Dependencies to leave out, as `GROUP:ARTIFACT`. Each part may be `*`. */
  readonly excluded: readonly string[]
  readonly progress: (message: string) => void
}

/**
 * Installs Maven coordinates, zip files, jars and folders as one plugin, and Apache Kafka's worker
 * if that is missing. A plugin of the same name is replaced. After a failure nothing has changed.
 */
export async function install(
  sources: readonly string[],
  given: InstallOptions,
): Promise<JavaPlugin | undefined> {
  const [first] = sources
  for (const source of sources) checkSource(source)
  const name = first && checkName(given.name ?? nameOf(first))
  const options = { ...given, dir: resolve(given.dir), java: await findJava() }
  await mkdir(pluginsFolder(options.dir), { recursive: true })
  if (name === undefined) return void (await installWorker(options))
  return await inScratch(join(options.dir, 'install'), async (scratch) => {
    const folder = join(scratch, name)
    await gather(sources, options, folder)
    const classes = await scan(options.java, await installWorker(options), folder)
    const manifest = { sources, classes, files: await digestFiles(folder) }
    await writeFile(join(folder, MANIFEST), JSON.stringify(manifest, undefined, 2))
    const target = join(pluginsFolder(options.dir), name)
    if (existsSync(target)) await rename(target, `${folder}.replaced`)
    await rename(folder, target)
    return { name, ...manifest }
  })
}

/** Rejects if there is no such plugin. Its connectors keep their configurations and offsets. */
export async function uninstall(dir: string, name: string): Promise<void> {
  const names = (await readPlugins(dir)).map((plugin) => plugin.name)
  if (!names.includes(name))
    throw new Error(`${dir} has no plugin ${name}. It has: ${names.join(', ') || 'none'}`)
  await inScratch(join(dir, 'uninstall'), (scratch) =>
    rename(join(pluginsFolder(dir), name), join(scratch, name)),
  )
}

function checkSource(source: string): void {
  const stats = statSync(source, { throwIfNoEntry: false })
  if (stats === undefined && parseCoordinates(source) === undefined)
    throw new Error(
      `${source} is no file or folder, nor Maven coordinates such as GROUP:ARTIFACT:VERSION`,
    )
  if (stats?.isFile() === true && !/\.(jar|zip)$/i.test(source))
    throw new Error(`${source} is no jar or zip file. Unpack it, and install the folder`)
}

function nameOf(source: string): string {
  const file = basename(resolve(source)).replace(/\.(jar|zip)$/i, '')
  return parseCoordinates(source)?.artifactId ?? file.replace(/-v?\d+\.\d.*/, '')
}

function checkName(name: string): string {
  if (/^\w[\w.-]*$/.test(name)) return name
  throw new Error(`"${name}" cannot name a plugin. Give --name with letters, digits, - or _`)
}

/** Returns the class path. */
async function installWorker(options: InstallOptions & MavenOptions): Promise<string> {
  const parse = (text: string) => present(parseCoordinates(text), 'these are coordinates')
  if (!existsSync(jarsFolder(options.dir)))
    await fillFolder(jarsFolder(options.dir), async (folder) => {
      options.progress(`Downloading Apache Kafka's worker ${KAFKA_VERSION}`)
      await copyArtifacts(options, WORKER_ARTIFACTS.map(parse), [], folder)
      await copyArtifacts(options, [parse(COMPILER_ARTIFACT)], [], join(folder, 'compiler'))
    })
  return await buildClassPath(options.java, options.dir)
}

async function gather(
  sources: readonly string[],
  options: InstallOptions & MavenOptions,
  folder: string,
): Promise<void> {
  await mkdir(folder)
  const artifactOf = (source: string) => (existsSync(source) ? undefined : parseCoordinates(source))
  const artifacts = sources.flatMap((source) => artifactOf(source) ?? [])
  if (artifacts.length > 0) {
    options.progress(`Downloading ${artifacts.map(({ artifactId }) => artifactId).join(', ')}`)
    await copyArtifacts(options, artifacts, [...PROVIDED, ...options.excluded], folder)
  }
  for (const [index, source] of sources.entries()) {
    const artifact = artifactOf(source)
    const path = artifact === undefined ? resolve(source) : join(folder, fileNameOf(artifact))
    await checkDigests(path, index === 0 ? options.sha256 : undefined)
    if (/\.zip$/i.test(path) && statSync(path).isFile()) {
      await unzip(path, join(folder, String(index)))
      if (artifact !== undefined) await rm(path)
    } else if (artifact === undefined)
      await cp(path, join(folder, String(index), basename(path)), {
        recursive: true,
        dereference: true,
      })
  }
}

/** Checks the given SHA-256, and the checksums in files beside this one. */
async function checkDigests(path: string, sha256: string | undefined): Promise<void> {
  const expected: [algorithm: string, digest: string][] = []
  if (sha256 !== undefined && statSync(path).isDirectory())
    throw new Error(`--sha256 needs a file or Maven coordinates, but ${path} is a folder`)
  if (sha256 !== undefined) expected.push(['sha256', sha256])
  for (const algorithm of ['sha512', 'sha256', 'sha1'])
    if (existsSync(`${path}.${algorithm}`))
      expected.push([algorithm, await readFile(`${path}.${algorithm}`, 'utf8')])
  for (const [algorithm, text] of expected) {
    const [found, wanted] = [await digestOf(path, algorithm), text.trim().split(/\s/)[0]]
    if (found !== wanted?.toLowerCase())
      throw new Error(
        `The ${algorithm} checksum of ${basename(path)} is ${found}, and not ${wanted}. Nothing was installed`,
      )
  }
}

/** Loads the plugins as the worker will. Rejects if there is none. */
async function scan(java: string, classPath: string, folder: string): Promise<JavaClass[]> {
  const list = `${folder}.json`
  const args = [...QUICK_JVM, '-cp', classPath, 'samsa.Scan', folder, list]
  const { code, output } = await runProgram(java, args)
  const classes: JavaClass[] = code === 0 ? JSON.parse(await readFile(list, 'utf8')) : []
  if (classes.length > 0) return classes
  const causes = new Set(output.match(/[\w.]+(Error|Exception): [^\\"\n]+/g))
  throw new Error(
    [
      `${basename(folder)} has no connector, converter or transform that loads on Apache Kafka ${KAFKA_VERSION}. Nothing was installed`,
      ...[...causes].slice(0, 5),
    ].join('\n  '),
  )
}
