// The layers inside the broker; packages/server/broker/README.md says what each is for.
import type { Finding, Source } from './sources.ts'

const SOURCES = 'packages/server/broker/src/'

/** A folder imports only from itself and from earlier rows. This also applies to types. */
const LAYERS: readonly (readonly string[])[] = [
  ['base'],
  ['io-threads', 'metrics', 'network', 'schema-validation', 'timeline'],
  ['security'],
  ['requests', 'http'],
  ['controller', 'telemetry'],
  ['replicas'],
  ['storage', 'coordinators', 'lifecycle', 'links'],
  ['handlers'],
  ['node'],
  ['index.ts'],
]

/** Finds imports that point upwards or sideways, and files that are in no layer. */
export function brokerLayerFindings(sources: ReadonlyMap<string, Source>): Finding[] {
  return [...sources.values()]
    .filter(({ path, isTest }) => path.startsWith(SOURCES) && !isTest)
    .flatMap(checkImports)
}

function checkImports({ path, imports }: Source): Finding[] {
  const own = folderOf(path)
  if (layerOf(own) === -1)
    return [{ path, line: 1, what: `${own} is in no layer of scripts/tidy/broker-layers.ts` }]
  return imports.flatMap(({ from, file, line }) => {
    // The package's own name would lead to every layer.
    const target = from === '@samsa/broker' ? `${SOURCES}index.ts` : file
    if (target?.startsWith(SOURCES) !== true) return []
    const other = folderOf(target)
    if (other === own || layerOf(other) < layerOf(own)) return []
    return { path, line, what: `${own} must not import ${other}, which is not in a lower layer` }
  })
}

function folderOf(path: string): string {
  return path.slice(SOURCES.length).split('/')[0] ?? ''
}

function layerOf(folder: string): number {
  return LAYERS.findIndex((folders) => folders.includes(folder))
}
