// npm run project -- FOLDER [package …]: installs packages of this clone in a project, which it
// creates if there is none. The tarballs stay in its folder `vendor`, so the project can be
// committed and installed elsewhere.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve, sep } from 'node:path'

import { root } from './command.ts'
import { overrideKafkajs, usesKafkajs } from './pack/kafkajs-override.ts'
import {
  editManifest,
  fileSpecifier,
  findPackageManager,
  install,
  setDependency,
} from './pack/package-manager.ts'
import { projectPlan } from './pack/project-plan.ts'
import { runTool } from './pack/tool.ts'

const [given, ...names] = process.argv.slice(2)
try {
  if (given === undefined)
    throw new Error(
      'Name the folder of your project: npm run project -- ../shop [client listeners streams …]',
    )
  await setUp(resolve(process.env['INIT_CWD'] ?? '.', given))
} catch (error) {
  console.error(error instanceof Error ? error.message : error)
  process.exitCode = 1
}

async function setUp(folder: string): Promise<void> {
  if (`${folder}${sep}`.startsWith(root))
    throw new Error(
      `${folder} is inside the clone: choose a folder beside it, such as ../${basename(folder)}`,
    )
  // In a script of npm, `node` is the clone's own.
  const usersNode = execFileSync(
    process.env['npm_node_execpath'] ?? process.execPath,
    ['--version'],
    { encoding: 'utf8' },
  ).trim()
  const manager = findPackageManager(folder)
  const isNew = !existsSync(join(folder, 'package.json'))
  const plan = projectPlan(names, { isNew, usesKafkajs: usesKafkajs(manager, folder), usersNode })
  mkdirSync(folder, { recursive: true })
  // If the package manager is missing, this fails before any file is changed.
  const version = await runTool(manager.name, ['--version'], { cwd: manager.root })

  console.log(`Packing ${plan.packages.map(({ name }) => name).join(', ')}`)
  const out = mkdtempSync(join(tmpdir(), 'samsa-project-'))
  try {
    const folders = plan.packages.map((publication) => publication.folder)
    execFileSync(process.execPath, [`${root}scripts/pack.ts`, '--out', out, ...folders], {
      stdio: ['ignore', 'ignore', 'inherit'],
    })
    for (const [name, text] of plan.files)
      if (!existsSync(join(folder, name))) writeFileSync(join(folder, name), text)
    for (const { section, name, source } of plan.dependencies) {
      const add = (specifier: string): void =>
        editManifest(folder, (manifest) => setDependency(manifest, section, name, specifier))
      if (typeof source === 'string') add(source)
      else {
        const tarball = vendor(join(out, source.tarball), manager.root)
        // Bun installs a copy for each relative path to a tarball, so only its override has one.
        add(name === 'kafkajs' && manager.name === 'bun' ? '^2' : fileSpecifier(folder, tarball))
        if (name === 'kafkajs') await overrideKafkajs(manager, version, tarball)
      }
    }
  } finally {
    rmSync(out, { recursive: true })
  }
  await install(manager)
  console.log(`\nInstalled in ${folder} with ${manager.name}.\n${plan.advice.join('\n')}`)
}

/**
 * Returns the path of the copy. Its name has a hash, because package managers keep a cached
 * tarball when a file of the same name and version changes.
 */
function vendor(tarball: string, folder: string): string {
  const hash = createHash('sha256').update(readFileSync(tarball)).digest('hex').slice(0, 8)
  const copy = join(folder, 'vendor', `${basename(tarball, '.tgz')}-${hash}.tgz`)
  cpSync(tarball, copy)
  return copy
}
