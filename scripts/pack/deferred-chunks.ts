// V8 scans all of a file before it runs any of it, at about 25 ms for a megabyte. So the code that
// a producer does not need for its first record goes into chunks that are loaded at first use.
import { sep } from 'node:path'

import { parseSync, visitorKeys } from 'oxc-parser'
import type { Node } from 'oxc-parser'
import type { OutputChunk, OutputOptions, RenderedChunk } from 'rolldown'

/** The modules of each deferred chunk. All others are in the chunk `core`. */
const DEFERRABLE = Object.entries({
  // Without Produce, Metadata, the two of SASL, ApiVersions, InitProducerId and GetTelemetry….
  messages:
    /\/protocol\/src\/(messages\/(?!000|003|017|036|018|022|071)\d|messages\/index|apis\.ts)/,
  security: /\/(auth\/src\/(sasl|tls)|wire\/src\/sasl|node-runtime\/src\/tls)\//,
  web: /\/(node-runtime\/src\/web\/|ports\/src\/oauth)/,
  transactions: /\/client\/src\/transaction\//,
  compression: /\/compression\/(lz4|snappy|zlib|xxh32|block-encoders)/,
  // Without the modules that a producer of kafkajs's API uses.
  admin: /\/(client|kafkajs)\/src\/admin\/(?!admin-context|cluster-description\.)/,
  consumer: /\/(client|kafkajs)\/src\/(consumer|group|share)\/(?!commit-marks)/,
  internals: /\/kafkajs\/src\/internals\/(?!socket-factory)/,
  // What only a server uses.
  threads: /\/node-runtime\/src\/(pool\/|threads\/(?!network-threads|tls-load))/,
  rare: /\/(interpreter-\w+|legacy-message|file-sender|page-cache|lossless-json|otlp-metrics)\.ts$/,
})

const withSlashes = (path: string): string => path.replaceAll(sep, '/')
const isDeferred = ({ name }: { name: string }): boolean => name.startsWith('deferred-')

/** The hash keeps a running program from loading the chunk of a version installed later. */
export const chunkFileNames = (chunk: { name: string }): string =>
  isDeferred(chunk) ? '[name]-[hash].js' : '[name].js'

/**
 * Goes into the core. At its first use a chunk's file may be out of reach: the process has no free
 * descriptor, or a deployment has removed the file. So the bytes are read at the start, which is
 * cheap. `require` is preferred, since bundlers and test runners replace it.
 */
const CHUNK_LOADER = `
const spareCopies = {};
try {
	const { readFileSync } = process.getBuiltinModule("node:fs");
	for (const [name, { file }] of Object.entries(chunkFiles))
		spareCopies[name] = readFileSync(__dirname + "/" + file);
} catch {
	// A bundler has inlined the chunks.
}
function compileChunk(name) {
	try {
		return chunkFiles[name].load();
	} catch (error) {
		if (spareCopies[name] === undefined) throw error;
		const { compileFunction } = process.getBuiltinModule("node:vm");
		const options = { filename: __dirname + "/" + chunkFiles[name].file };
		const spare = {};
		const requireOwn = process.getBuiltinModule("node:module").createRequire(options.filename);
		compileFunction(String(spareCopies[name]), ["module", "require"], options)(spare, requireOwn);
		return spare.exports;
	}
}
const loadedChunks = { core: exports };
const loadChunk = (name) => loadedChunks[name] ??= compileChunk(name)({}, loadChunk);
`

/**
 * Divides the modules of a build, given as one ES module. A deferrable module is only deferred if
 * it is not exported, and neither the core nor a chunk further up in the table reads it while that
 * is being loaded. So loading never goes in a circle.
 */
export function splitChunks(whole: OutputChunk): NonNullable<OutputOptions['codeSplitting']> {
  const modules = Object.entries(whole.modules).map(([id, { code }]) => {
    const { body } = parseSync('module.js', code ?? '').program
    // shared-classes.ts reads all of the client's exports, through the getters of a namespace.
    const areFunctionsCalled = withSlashes(id).endsWith('/client/src/index.ts')
    const read = body.flatMap((statement) => namesRead(statement, areFunctionsCalled))
    return { id, declared: body.flatMap(namesDeclared), read }
  })
  const owners = new Map(
    modules.flatMap((module) => module.declared.map((name) => [name, module] as const)),
  )
  const exported = parseSync('whole.js', whole.code.slice(whole.code.lastIndexOf('\nexport {')))
    .module.staticExports.flatMap(({ entries }) => entries)
    .map(({ localName }) => localName.name ?? '')
  const ownersOf = (names: string[]) => names.flatMap((name) => owners.get(name) ?? [])
  const chunkOf = (id: string) =>
    DEFERRABLE.findIndex(([, pattern]) => pattern.test(withSlashes(id)))
  const core = new Set([
    ...ownersOf(exported),
    ...modules.filter(({ id }) => chunkOf(id) === -1),
    ...modules.flatMap(({ id, read }) =>
      ownersOf(read).filter((owner) => chunkOf(owner.id) > chunkOf(id)),
    ),
  ])
  // The loop also visits the modules that it adds.
  for (const { read } of core) for (const owner of ownersOf(read)) core.add(owner)
  const deferred = new Set(modules.filter((module) => !core.has(module)).map(({ id }) => id))
  return {
    includeDependenciesRecursively: false,
    groups: [
      ...DEFERRABLE.map(([name], index) => ({
        name: `deferred-${name}`,
        test: (id: string) => deferred.has(id) && chunkOf(id) === index,
      })),
      // The entry keeps only its exports, since `import` scans that file once more for them.
      { name: 'core', test: (id) => id !== whole.facadeModuleId },
    ],
  }
}

/**
 * Makes a deferred chunk a function, to which the core passes the other chunks. With `require` it
 * would get a second core after `jest.resetModules()`, whose classes and state are different ones.
 */
export function linkChunk(code: string, name: string, chunks: RenderedChunk[]): string {
  const linked = code.replace(/require\("\.\/(core|deferred-\w+)[^"]*\.js"\)/g, 'loadChunk("$1")')
  // The parentheses make V8 compile the function at once, instead of scanning it twice.
  if (isDeferred({ name }))
    return `module.exports = (function (exports, loadChunk) {\n${linked}\nreturn exports;\n});`
  if (name !== 'core') return code
  // The paths are literal, so that bundlers follow them.
  const files = chunks
    .filter(isDeferred)
    .map(
      ({ name: chunk, fileName }) =>
        `\t"${chunk}": { file: "${fileName}", load: () => require("./${fileName}") },\n`,
    )
  // The directive only counts as the first statement.
  return `"use strict";\nconst chunkFiles = {\n${files.join('')}};${CHUNK_LOADER}${linked}`
}

function namesDeclared(statement: Node): string[] {
  if (statement.type === 'VariableDeclaration')
    return statement.declarations.flatMap(({ id }) => namesRead(id, false))
  const isNamed = statement.type === 'FunctionDeclaration' || statement.type === 'ClassDeclaration'
  return isNamed && statement.id !== null ? [statement.id.name] : []
}

/** The variables in `node`, without those in code that runs later. */
function namesRead(node: Node, areFunctionsCalled: boolean): string[] {
  if (node.type === 'Identifier') return [node.name]
  const runsLater = node.type === 'PropertyDefinition' ? !node.static : /Function/.test(node.type)
  if (runsLater && !areFunctionsCalled) return []
  const isPlainKey = (key: string): boolean =>
    ['key', 'property'].includes(key) && 'computed' in node && !node.computed
  return (visitorKeys[node.type] ?? [])
    .filter((key) => !isPlainKey(key))
    .flatMap((key): (Node | null)[] => [Reflect.get(node, key)].flat())
    .flatMap((child) => (child ? namesRead(child, areFunctionsCalled) : []))
}
