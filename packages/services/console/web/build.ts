// node packages/services/console/web/build.ts: builds the page unless these sources have been
// built, and prints the folder of the build.
import {
  existsSync,
  globSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { brotliCompressSync, constants } from 'node:zlib'

import { buildFolder } from '../src/front-end/builds.ts'

const folder = await buildFolder()
if (!existsSync(folder)) {
  // Several servers can build at once. The rename makes a build appear whole.
  const draft = `${folder}.${process.pid}`
  try {
    await bundle(draft)
    compress(draft)
    renameSync(draft, folder)
  } catch (error) {
    rmSync(draft, { recursive: true, force: true })
    if (!existsSync(folder)) throw error
  }
  removeOlderBuilds()
}
console.log(folder)

async function bundle(outDir: string): Promise<void> {
  process.env['NODE_ENV'] = 'production'
  const { build } = await import('vite')
  await build({
    root: import.meta.dirname,
    base: './',
    configFile: false,
    logLevel: 'error',
    build: {
      outDir,
      reportCompressedSize: false,
      license: { fileName: 'licenses.md' },
      // The modules of stdx that the page does not use may need Node's globals when they load.
      rolldownOptions: {
        treeshake: { moduleSideEffects: [{ test: /[\\/]stdx[\\/]/, sideEffects: false }] },
      },
    },
  })
}

/** Only this form is kept, to save disk space. The server makes the others when they are needed. */
function compress(outDir: string): void {
  for (const name of globSync('assets/*', { cwd: outDir })) {
    const path = join(outDir, name)
    const params = { [constants.BROTLI_PARAM_QUALITY]: 9 }
    writeFileSync(`${path}.br`, brotliCompressSync(readFileSync(path), { params }))
    rmSync(path)
  }
}

function removeOlderBuilds(): void {
  for (const name of readdirSync(dirname(folder))) {
    const path = join(dirname(folder), name)
    if (!path.startsWith(folder)) rmSync(path, { recursive: true, force: true })
  }
}
