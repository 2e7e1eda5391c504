// node bench/src/platform.ts: the time from `samsa start` in an empty folder until every part has
// served, and the memory then.
import { sleep } from '../../tests/harness/children.ts'
import { SamsaProcess } from '../../tests/harness/samsa-process.ts'
import { readUsage } from './process-tree.ts'

const POST = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' }
const REQUESTS = [
  ['Console', '/'],
  ['Console', '/api/session', POST],
  ['Schemas', '/subjects'],
  ['Connect', '/connectors'],
  ['Lag', '/groups'],
] as const

async function measure(title: string, args: readonly string[]): Promise<void> {
  await using samsa = new SamsaProcess()
  const startedMs = performance.now()
  const elapsed = (): string => `${Math.round(performance.now() - startedMs)} ms`
  const memory = (): string => `${Math.round(readUsage(samsa.pid).residentMib)} MiB`
  await samsa.start(['start', '--port', '0', ...args])
  const figures = [`broker ${elapsed()}`]
  const responses = REQUESTS.filter(([label]) => samsa.row(label) !== '').map(
    async ([label, path, options]) => {
      const { status } = await fetch(samsa.row(label) + path, options)
      if (status !== 200)
        throw new Error(`${label} has responded with status ${status}:\n${samsa.output}`)
      figures.push(`${label}${path} ${elapsed()}`)
    },
  )
  await Promise.all(responses)
  figures.push(`${readUsage(samsa.pid).cpuSeconds.toFixed(2)} CPU s`, memory())
  await sleep(2000)
  console.log(`${title}: ${figures.join(', ')}, idle ${memory()}`)
  await samsa.stop()
}

await measure('filling the caches', [])
for (let run = 0; run < Number(process.argv[2] ?? 3); run++) {
  await measure('broker alone', ['--without', 'all'])
  // Nobody uses SQL here, so it must cost nothing. `--without` would change how the node starts.
  const forms = { 'all parts': [], 'without SQL': ['--override', 'sql.listener='] }
  for (const [title, args] of run % 2 === 0
    ? Object.entries(forms)
    : Object.entries(forms).reverse())
    await measure(title, args)
}
