// Assembles NiFi's stateless engine with the extensions that examples/nifi needs. The engine and
// the record readers are released jars. The others are compiled from a checkout, unchanged.
import { cpSync, existsSync, globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

import { cacheDir, nifiJars, programsDir } from '../../../harness/artifacts.ts'
import { mustRun } from '../../../harness/children.ts'
import { condaPackage } from '../../../harness/servers/server.ts'

export const NIFI_VERSION = '2.3.0'

/** This NAR is the parent of the others, and has all libraries. */
const PARENT = 'nifi-record-serialization-services-nar'
/** The modules of each NAR, below `nifi-extension-bundles`. */
const NARS = {
  [PARENT]: ['nifi-kafka-bundle/nifi-kafka-shared', 'nifi-kafka-bundle/nifi-kafka-service-api'],
  'nifi-kafka-nar': ['nifi-kafka-bundle/nifi-kafka-processors'],
  'nifi-kafka-3-service-nar': ['nifi-kafka-bundle/nifi-kafka-3-service'],
  'nifi-confluent-platform-nar': [
    'nifi-confluent-platform-bundle/nifi-confluent-schema-registry-service',
  ],
  'nifi-ssl-context-service-nar': [
    'nifi-standard-services/nifi-ssl-context-bundle/nifi-ssl-context-service',
  ],
}
const ENGINE_RESOURCES =
  'nifi-stateless/nifi-stateless-bundle/nifi-stateless-engine/src/main/resources'

interface Nifi {
  readonly java: string
  /** The engine, and `RunFlow`. */
  readonly classPath: string
  /** The engine's working directory, which has the unpacked NARs. */
  readonly workingDir: string
}

const manifest = (nar: string): string => {
  const coordinates = (prefix: string, id: string): string =>
    `${prefix}-Group: org.apache.nifi\n${prefix}-Id: ${id}\n${prefix}-Version: ${NIFI_VERSION}\n`
  const parent = nar === PARENT ? '' : coordinates('Nar-Dependency', PARENT)
  return `Manifest-Version: 1.0\n${coordinates('Nar', nar)}${parent}`
}

/** Builds once. `checkout` is apache/nifi at the tag of `NIFI_VERSION`. */
export async function buildNifi(checkout: string): Promise<Nifi> {
  const jdk = join(await condaPackage('openjdk', '21.0.10'), 'lib/jvm/bin')
  const { engine, extensions } = await nifiJars()
  const workingDir = join(cacheDir, `nifi-${NIFI_VERSION}`)
  const classes = join(workingDir, 'classes')
  const nifi = { java: join(jdk, 'java'), classPath: `${classes}:${engine}/*`, workingDir }
  if (existsSync(join(classes, 'RunFlow.class'))) return nifi

  const narDir = (nar: string): string => join(workingDir, 'nar/extensions', `${nar}.nar-unpacked`)
  const libraries = `${engine}/*:${extensions}/*:${narDir(PARENT)}`
  const compile = (sources: string[], output: string): Promise<unknown> =>
    mustRun(join(jdk, 'javac'), ['-proc:none', '-cp', libraries, '-d', output, ...sources], {
      timeoutMs: 300_000,
    })
  rmSync(workingDir, { recursive: true, force: true })
  for (const [nar, modules] of Object.entries(NARS)) {
    const dirs = modules.map((name) => join(checkout, 'nifi-extension-bundles', name, 'src/main'))
    await compile(globSync(dirs.map((dir) => `${dir}/java/**/*.java`)), narDir(nar))
    for (const resources of globSync(dirs.map((dir) => `${dir}/resources`)))
      cpSync(resources, narDir(nar), { recursive: true })
    mkdirSync(join(narDir(nar), 'META-INF'), { recursive: true })
    writeFileSync(join(narDir(nar), 'META-INF/MANIFEST.MF'), manifest(nar))
  }
  cpSync(extensions, join(narDir(PARENT), 'NAR-INF/bundled-dependencies'), { recursive: true })
  // The engine looks for its own providers of parameters in the NARs.
  const providers = 'META-INF/services/org.apache.nifi.stateless.parameter.ParameterValueProvider'
  cpSync(join(checkout, ENGINE_RESOURCES, providers), join(narDir(PARENT), providers))
  await compile([join(programsDir, 'java/nifi/RunFlow.java')], classes)
  return nifi
}
