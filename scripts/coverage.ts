// npm run coverage [-- PACKAGE…]: which lines of these packages their own tests execute; without a
// name, those of all packages by all tests. A file that no test loads counts as uncovered.
import { run } from './command.ts'
import { packageFolder } from './workspace.ts'

const REPORT = '.cache/coverage'

const folders = process.argv.slice(2).map((name) => `${packageFolder(name)}/`)
const measured = folders.length > 0 ? folders : ['packages/*/*/']

// V8's coverage is imprecise for code from the compile cache.
process.env['NODE_DISABLE_COMPILE_CACHE'] = '1'
process.exitCode = await run('c8', [
  '--all',
  '--merge-async',
  ...measured.map((folder) => `--include=${folder}src/**/*.ts`),
  '--exclude=**/*.{test,sim,bench,d}.ts',
  '--exclude=packages/*/*/src/**/{test,testing,testdata}/**',
  `--reporter=${folders.length > 0 ? 'text' : 'text-summary'}`,
  '--reporter=lcov',
  `--reports-dir=${REPORT}`,
  process.execPath,
  'scripts/test.ts',
  '--all',
  ...folders,
])
console.log(`Each line is shown in ${REPORT}/lcov-report/index.html`)
