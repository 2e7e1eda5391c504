// @confluentinc/kafka-javascript fetches a prebuilt binary when it is installed, from a place that
// is not the registry. Here it is built from source: its own npm package, with the librdkafka of
// the same version that node-rdkafka's npm package carries.
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { mustRun } from '../../../tests/harness/children.ts'
import { buildGenerator, cacheDir } from '../generator.ts'
import { confluentDir } from './confluent.ts'

const VERSION = '1.6.0'
const TIMEOUT_MS = 1_800_000

const binary = join(confluentDir, 'build/Release/confluent-kafka-javascript.node')

export const isConfluentBuilt = (): boolean => existsSync(binary)

/** Builds it once into the cache; throws with the tools' words where that does not work. */
export async function buildConfluent(): Promise<void> {
  if (isConfluentBuilt()) return
  await buildGenerator()
  const folder = dirname(confluentDir)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  await mustRun('npm', ['pack', '--silent', `@confluentinc/kafka-javascript@${VERSION}`], {
    cwd: folder,
    timeoutMs: TIMEOUT_MS,
  })
  await mustRun('tar', ['xzf', readdirSync(folder).find((name) => name.endsWith('.tgz')) ?? ''], {
    cwd: folder,
    timeoutMs: TIMEOUT_MS,
  })
  const inPackage = { cwd: confluentDir, timeoutMs: TIMEOUT_MS }
  await mustRun('npm', ['pkg', 'delete', 'scripts', 'devDependencies'], inPackage)
  await mustRun(
    'npm',
    [
      'install',
      '--omit=dev',
      '--ignore-scripts',
      '--no-workspaces',
      '--no-package-lock',
      '--prefix',
      '.',
    ],
    inPackage,
  )
  const librdkafka = join(confluentDir, 'deps/librdkafka')
  rmSync(librdkafka, { recursive: true, force: true })
  cpSync(join(cacheDir, 'package/deps/librdkafka'), librdkafka, { recursive: true })
  const configure = './configure --disable-sasl --disable-ssl --disable-curl'
  await mustRun('sh', ['-c', `make clean && ${configure} && make libs`], {
    cwd: librdkafka,
    timeoutMs: TIMEOUT_MS,
  })
  const libraries = ['src', 'src-cpp'].map((name) => join(librdkafka, name))
  // npm has node-gyp, and puts it on the PATH of what it runs.
  await mustRun('npm', ['exec', '--no-workspaces', '--prefix', '.', '-c', 'node-gyp rebuild'], {
    ...inPackage,
    env: {
      ...process.env,
      // The headers of this Node, which need not be the machine's.
      npm_config_nodedir: dirname(dirname(process.execPath)),
      // The package's own build of librdkafka would download sources.
      BUILD_LIBRDKAFKA: '0',
      CXXFLAGS: libraries.map((path) => `-I${path}`).join(' '),
      LDFLAGS: libraries.map((path) => `-L${path} -Wl,-rpath,${path}`).join(' '),
    },
  })
}
