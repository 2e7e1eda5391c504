// V8 scans all of a file before it runs any of it, at about 25 ms for a megabyte. So the code that
// a producer does not need for its first record goes into chunks that are loaded at first use.
import { parseSync, visitorKeys } from 'oxc-parser'
import type { Node } from 'oxc-parser'
import type { OutputChunk, OutputOptions } from 'rolldown'

/** The modules of each deferred chunk. All others are in the chunk `core`. */
const DEFERRABLE = Object.entries({
  // Without Produce, Metadata, the two of SASL, ApiVersions, InitProducerId and GetTelemetry….
  messages: /\/protocol\/src\/(messages\/(?!000|003|017|036|018|022|071)\d|apis\.ts|api-tables\/)/,
  security: /\/(auth\/src\/(sasl|tls)|wire\/src\/sasl|node-runtime\/src\/tls)\//,
  transactions: /\/client\/src\/transaction\//,
  compression: /\/compression\/(lz4|snappy|zlib|xxh32|block-encoders)/,
  // Without the modules that a producer of kafkajs's API uses.
  admin: /\/(client|kafkajs)\/src\/admin\/(?!admin-context|cluster-description\.)/,
  consumer: /\/(client|kafkajs)\/src\/(consumer|group|share)\/(?!commit-marks)/,
  rare: /\/(interpreter-\w+|legacy-message|file-sender|page-cache|lossless-json|otlp-metrics)\.ts$/,
})

/**
 * Divides the modules of a build, given as one ES module. A deferrable module is only deferred if
 * it is not exported, and neither the core nor a chunk further up in the table reads it while that
 * is being loaded. So loading never goes in a circle.
 */
export function splitChunks(whole: OutputChunk): NonNullable<OutputOptions['codeSplitting']> {
  const modules = Object.entries(whole.modules).map(([id, { code }]) => {
    const { body } = parseSync('module.js', code ?? '').program
    // shared-classes.ts reads all of the client's exports, through the getters of a namespace.
    const areFunctionsCalled = id.endsWith('/client/src/index.ts')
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
  const chunkOf = (id: string) => DEFERRABLE.findIndex(([, pattern]) => pattern.test(id))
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
export function linkChunk(code: string, name: string, chunks: { name: string }[]): string {
  const deferred = chunks
    .map((chunk) => chunk.name)
    .filter((other) => other.startsWith('deferred-'))
  const linked = code.replace(/require\("\.\/(core|deferred-\w+)\.js"\)/g, 'loadChunk("$1")')
  // The parentheses make V8 compile the function at once, instead of scanning it twice.
  if (deferred.includes(name))
    return `module.exports = (function (exports, loadChunk) {\n${linked}\nreturn exports;\n});`
  if (name !== 'core' || deferred.length === 0) return code
  // The paths are literal, so that bundlers follow them.
  return `const chunkFiles = {
${deferred.map((other) => `\t"${other}": () => require("./${other}.js"),`).join('\n')}
};
const loadedChunks = { core: exports };
const loadChunk = (name) => loadedChunks[name] ??= chunkFiles[name]()({}, loadChunk);
${linked}`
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
