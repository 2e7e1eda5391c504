// node scripts/pack.ts [--out FOLDER] [package …]: the packages that users install, a tarball each,
// in FOLDER (.publish). Each holds all of our code that it uses (docs/internals/adr/0016), so that
// one tarball is enough.
import { chmodSync, cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { parseArgs } from 'node:util'

import { builtPage } from '../packages/services/console/src/front-end/builds.ts'
import { root } from './command.ts'
import { bundle } from './pack/bundle.ts'
import { bundleDeclarations, declare } from './pack/declarations.ts'
import { completeKafkajs } from './pack/kafkajs.ts'
import { OLDEST_NODE, publishedManifest, readManifest } from './pack/manifest.ts'
import type { Publication } from './pack/manifest.ts'
import { prepareOutput } from './pack/output-folder.ts'
import { publications } from './pack/publications.ts'
import { writeSbom } from './pack/sbom.ts'
import { runTool } from './pack/tool.ts'

const PUBLICATIONS = publications()

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { out: { type: 'string', default: '.publish' } },
})
const unknown = positionals.find((name) => !PUBLICATIONS.some(({ folder }) => folder === name))
if (unknown !== undefined)
  throw new Error(
    `there is no package ${unknown}: ${PUBLICATIONS.map(({ folder }) => folder).join(', ')}`,
  )
const out = resolve(root, values.out)
const declared = join(out, 'declared')

prepareOutput(out)
mkdirSync(declared)
const chosen = PUBLICATIONS.filter(
  ({ folder }) => positionals.length === 0 || positionals.includes(folder),
)
declare(
  declared,
  chosen.map(({ folder }) => folder),
)
const archiving: Promise<unknown>[] = []
for (const publication of chosen) {
  const cwd = await layOut(publication)
  // npm compresses while the next package is bundled.
  archiving.push(
    runTool('npm', ['pack', '--pack-destination', out, '--loglevel', 'error'], { cwd }),
  )
}
await Promise.all(archiving)
for (const { tarball } of chosen) console.log(relative(process.cwd(), join(out, tarball)))
rmSync(declared, { recursive: true })

/** Writes the files of the package, and returns their folder. */
async function layOut(publication: Publication): Promise<string> {
  const { folder } = publication
  const { name, bin = {} } = readManifest(folder)
  const target = join(out, 'packages', folder)
  const code = await bundle(folder, join(target, 'dist'), versionCheck(name))
  await bundleDeclarations(declared, folder, join(target, 'dist'))
  if (folder === 'samsa') cpSync(await builtPage(), join(target, 'dist/web'), { recursive: true })
  if (code.includes('samsa.Main'))
    cpSync(join(root, 'packages/connect/java-bridge/java'), join(target, 'dist/java'), {
      recursive: true,
    })
  writeFileSync(
    join(target, 'README.md'),
    withoutLinks(readFileSync(join(root, publication.guide), 'utf8')),
  )
  cpSync(join(root, 'LICENSE'), join(target, 'LICENSE'))
  const commands = Object.fromEntries(
    Object.keys(bin).map((command) => [command, launcher(target, command)]),
  )
  writeFileSync(
    join(target, 'package.json'),
    `${JSON.stringify(publishedManifest(publication, code, commands), undefined, 2)}\n`,
  )
  if (folder === 'kafkajs') await completeKafkajs(target, publication.version)
  writeSbom(target, code)
  return target
}

/** Links to files of the repository lead nowhere in a package: their text stays. */
function withoutLinks(markdown: string): string {
  return markdown.replace(/(?<!!)\[([^\]]+)\]\((?!https?:|#)[^)]+\)/g, '$1')
}

/**
 * Runs first, in syntax that every Node accepts. Otherwise an old Node would only report a syntax
 * error or a missing module. Bun and Deno name a version of Node that says little about them.
 */
function versionCheck(name: string): string {
  return `var versions = globalThis.process.versions
if (parseInt(versions.node) < ${OLDEST_NODE} && !versions.bun && !versions.deno) throw new Error('Install Node ${OLDEST_NODE} or newer from https://nodejs.org: ${name} cannot run on Node ' + versions.node)`
}

/**
 * The equivalent of the clone's shell launcher. A file for each tool, with and without `.sh`:
 * package managers that write scripts instead of links lose the name that a command was called by.
 */
function launcher(target: string, command: string): string {
  const tool = command.replace(/\.sh$/, '')
  const path = `bin/${tool}.js`
  const start =
    tool === 'samsa'
      ? "v8.setFlagsFromString('--expose-gc')\nglobalThis.gc = require('node:vm').runInNewContext('gc')"
      : `process.argv.splice(2, 0, 'tool', '${tool}')`
  const text = `#!/usr/bin/env node
if (Number(process.versions.node.split('.')[0]) < ${OLDEST_NODE}) {
  console.error('Install Node ${OLDEST_NODE} or newer from https://nodejs.org: samsa cannot run on Node ' + process.versions.node)
  process.exit(1)
}
const v8 = require('node:v8')
require('node:module').enableCompileCache()
v8.setFlagsFromString('--max-semi-space-size=4')
${start}
require('../dist/main.js')
`
  mkdirSync(join(target, 'bin'), { recursive: true })
  writeFileSync(join(target, path), text)
  chmodSync(join(target, path), 0o755)
  return path
}
