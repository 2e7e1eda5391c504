// Looks up the names in its arguments as a node or client does, and prints the results as JSON.
import { stat } from 'node:fs/promises'
import { createNodeWorld } from '@samsa/node-runtime'

const { network } = createNodeWorld()
const results: unknown[] = []
for (const name of process.argv.slice(2)) {
  const startedMs = performance.now()
  let wasPoolFree = false
  setTimeout(() => void stat('.').then(() => (wasPoolFree = true)), 100)
  await new Promise((resolve) =>
    network.lookUp?.(name, (addresses, problem) => {
      const tookMs = performance.now() - startedMs
      resolve(results.push({ addresses, problem, tookMs, wasPoolFree }))
    }),
  )
}
console.log(JSON.stringify(results))
