// npm run tidy: the house rules that a program can check. Exit code 1 with one line per finding.
import { ambientFindings } from './tidy/ambient.ts'
import { brokerLayerFindings } from './tidy/broker-layers.ts'
import { dialectFindings } from './tidy/dialect.ts'
import { documentFindings, loadDocuments } from './tidy/documents.ts'
import { dependencyFindings, layerFindings, packageCycleFindings } from './tidy/layers.ts'
import { ownerFindings } from './tidy/owners.ts'
import { plantedFaultFindings } from './tidy/planted-faults.ts'
import { secondCopyFindings } from './tidy/single.ts'
import { loadSources } from './tidy/sources.ts'

const sources = loadSources()
const { files, pages } = loadDocuments()

const findings = [
  ...layerFindings(sources),
  ...brokerLayerFindings(sources),
  ...dependencyFindings(sources),
  ...packageCycleFindings(),
  ...ambientFindings(sources),
  ...dialectFindings(sources),
  ...documentFindings(files, pages),
  ...ownerFindings(sources),
  ...secondCopyFindings(sources.values()),
  ...plantedFaultFindings(sources, pages),
]
const filters = process.argv.slice(2)
const shown = findings.filter(
  ({ path }) => filters.length === 0 || filters.some((filter) => path.includes(filter)),
)
for (const { path, line, what } of shown) console.log(`${path}:${line} ${what}`)
console.log(`tidy: ${sources.size} files, ${shown.length} findings`)
if (shown.length > 0) process.exitCode = 1
