import { existsSync } from 'node:fs'

import { rolldown } from 'rolldown'
import type { InputOptions, OutputChunk, OutputOptions, Plugin } from 'rolldown'

import { root } from '../command.ts'
import { chunkFileNames, splitChunks } from './deferred-chunks.ts'
import { fastLoading } from './fast-loading.ts'
import { INLINED, KEYSTORES, lazyKeystores, writeNotices } from './inlined-packages.ts'
import { instrumentedFiles } from './kafkajs.ts'
import { CONNECT, foreignDependencies, isConnectPlugin } from './manifest.ts'
import { isOptionalFeature, optionalFeatures } from './optional-features.ts'
import { portableCode } from './portable-code.ts'
import { hostModules, WorkerModules } from './worker-modules.ts'
import { packageFolder } from '../workspace.ts'

/**
 * Node's modules and the manifest's dependencies are not bundled. The bundler's helpers for newer
 * syntax, such as `using`, are.
 */
const isForeign = (id: string): boolean =>
  !/^[./\0]|^\w:|^jobs:|^library:|^@samsa\/|^@oxc-project\/runtime\//.test(id)

const LIBRARY = 'library:'
/** The packages that short programs use to send a few records. */
const QUICK_TO_LOAD: ReadonlySet<string> = new Set(['client', 'kafkajs'])

/** The libraries that do not contain Kafka's client. */
const WITHOUT_CLIENT: ReadonlySet<string> = new Set([
  'sql-client',
  'rules-cel',
  'rules-encryption',
  'rules-jsonata',
])

/** Makes `instanceof` work across packages, each of which has its own copy of the classes. */
const sharedClasses: Plugin = {
  name: 'shared classes',
  resolveId: (id) => (id.startsWith(LIBRARY) ? id : undefined),
  load(id) {
    if (!id.startsWith(LIBRARY)) return undefined
    return `import ${JSON.stringify(`${root}scripts/pack/shared-classes.ts`)}\nexport * from ${JSON.stringify(id.slice(LIBRARY.length))}`
  },
}

/** The bundler follows `require`, but not `createRequire`. */
const lazySchemas: Plugin = {
  name: 'lazy schemas',
  transform: {
    order: 'pre',
    filter: { id: /schema-package\.ts$/ },
    handler: (code) => code.replaceAll('createRequire(import.meta.url)(', 'require('),
  },
}

/**
 * Packages with all of ours that they use, as CommonJS: `require` and `import` get the same module.
 * Returns the code.
 */
export async function bundle(folder: string, target: string, banner: string): Promise<string> {
  const source = `${root}${packageFolder(folder)}/src`
  const entries = ['index', 'main'].filter((name) => existsSync(`${source}/${name}.ts`))
  const isLibrary = !entries.includes('main') && !isConnectPlugin(folder)
  const sharesClasses = isLibrary && !WITHOUT_CLIENT.has(folder)
  const external = (id: string): boolean => {
    if (INLINED.has(id) || isOptionalFeature(folder, id)) return false
    return isForeign(id) || (id === CONNECT && isConnectPlugin(folder))
  }
  const workerModules = new WorkerModules()
  const features = optionalFeatures(folder, foreignDependencies())
  const plugins = [
    hostModules,
    workerModules.plugin,
    sharedClasses,
    lazyKeystores,
    lazySchemas,
    features,
    instrumentedFiles,
  ]
  const input = Object.fromEntries(
    entries.map((name) => [name, `${sharesClasses ? LIBRARY : ''}${source}/${name}.ts`]),
  )
  const intro: OutputOptions['intro'] = (chunk) => (entries.includes(chunk.name) ? banner : '')
  const chunks = await write(
    { input, plugins, external },
    { dir: target, chunkFileNames: '[name].js', intro },
    QUICK_TO_LOAD.has(folder),
  )
  for (const [file, entry] of workerModules.entries()) {
    const output = { file: `${target}/${file}`, codeSplitting: false }
    chunks.push(...(await write({ input: entry, plugins, external }, output)))
  }
  workerModules.writeJobFiles(target)
  const code = chunks.map((chunk) => chunk.code).join('\n')
  if (code.includes(KEYSTORES.file)) {
    // None of it is our code, and it would be a fifth of a client.
    const file = `${target}/${KEYSTORES.file}`
    chunks.push(
      ...(await write({ input: KEYSTORES.entry }, { file, minify: true, strict: 'auto' })),
    )
  }
  writeNotices(
    chunks.flatMap(({ moduleIds }) => moduleIds),
    target,
  )
  return code
}

async function write(
  input: InputOptions,
  output: OutputOptions,
  isSplit = false,
): Promise<OutputChunk[]> {
  const build = await rolldown({
    ...input,
    plugins: [input.plugins, fastLoading, portableCode],
    platform: 'node',
    ...(isSplit && { preserveEntrySignatures: 'allow-extension' }),
    // An older Node must be able to parse a file, or it could not say which version is needed.
    transform: { target: 'node22' },
    // Each warning fails the build. A slow machine would cause the first of these, and the second
    // only says that a few more files are loaded.
    checks: { bundlerTimings: false, ineffectiveChunkOptimization: false },
    onLog(level, log) {
      throw new Error(`${level} of the bundler: ${log.message}`)
    },
  })
  const split = isSplit && {
    chunkFileNames,
    codeSplitting: splitChunks((await build.generate({ format: 'esm' })).output[0]),
  }
  // The docstrings are in the declarations.
  const written = await build.write({
    // As the sources, which are ES modules.
    strict: true,
    ...output,
    ...split,
    format: 'cjs',
    comments: { jsdoc: false },
  })
  await build.close()
  return written.output.filter((file) => file.type === 'chunk')
}
