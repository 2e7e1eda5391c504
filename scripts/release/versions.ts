// All packages have one version, from which that of `@samsa/kafkajs` is derived.
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const SEMVER = /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(?:-([a-z]+)\.(0|[1-9]\d*))?$/

/**
 * `wanted` is `major`, `minor`, `patch`, or a version such as `1.2.0` or `1.2.0-rc.1`. Throws if
 * the result is lower than `current`.
 */
export function nextVersion(current: string, wanted: string): string {
  const [major, minor, patch] = parseVersion(current)
  const steps = new Map([
    ['major', `${major + 1}.0.0`],
    ['minor', `${major}.${minor + 1}.0`],
    ['patch', `${major}.${minor}.${patch + 1}`],
  ])
  if (steps.has(wanted) && isPrerelease(current))
    throw new Error(`${current} is a prerelease: name the next version itself`)
  const next = steps.get(wanted) ?? wanted
  const [before, after] = [parseVersion(current), parseVersion(next)]
  const at = after.findIndex((part, index) => part !== before[index])
  if (at >= 0 && (after[at] ?? 0) < (before[at] ?? 0))
    throw new Error(`${next} is lower than the current version, ${current}`)
  return next
}

/**
 * Plugins and tracers require kafkajs 2, so `@samsa/kafkajs` is published as 2.x, above kafkajs's
 * own releases: 0.1.0 is 2.1001.0, and 1.2.3 is 2.2002.3.
 */
export function publishedVersion(folder: string, version: string): string {
  if (folder !== 'kafkajs') return version
  const [major, minor] = parseVersion(version)
  return version.replace(/^\d+\.\d+/, `2.${(major + 1) * 1000 + minor}`)
}

export function isPrerelease(version: string): boolean {
  return version.includes('-')
}

/** In the order of their weight. A release follows all its prereleases. */
function parseVersion(version: string): [number, number, number, string, number] {
  const match = SEMVER.exec(version)
  if (match === null)
    throw new Error(
      `"${version}" is not major, minor, patch, or a version such as 1.2.0 or 1.2.0-rc.1`,
    )
  return [
    Number(match[1]),
    Number(match[2]),
    Number(match[3]),
    match[4] ?? '~',
    Number(match[5] ?? 0),
  ]
}

/**
 * Changes the manifests, the lock file, the constant that the programs report, and the names of
 * archives in the guides.
 */
export function setVersion(root: string, from: string, to: string): void {
  const edit = (path: string, change: (text: string) => string): void =>
    writeFileSync(join(root, path), change(readFileSync(join(root, path), 'utf8')))
  const { workspaces }: { workspaces: string[] } = JSON.parse(
    readFileSync(join(root, 'package.json'), 'utf8'),
  )
  const old = from.replaceAll('.', '\\.')
  const ownDependencies = (text: string): string =>
    text.replace(new RegExp(`("(?:@samsa/[\\w-]+|samsa)": "\\^?)${old}"`, 'g'), `$1${to}"`)

  for (const path of globSync(
    ['package.json', ...workspaces.map((pattern) => `${pattern}/package.json`)],
    { cwd: root },
  ))
    edit(path, (text) => ownDependencies(text).replace(/^(  "version": ")[^"]+/m, `$1${to}`))
  edit('package-lock.json', (text) => {
    const lock: { version: string; packages: Record<string, { version?: string }> } = JSON.parse(
      ownDependencies(text),
    )
    lock.version = to
    for (const [path, entry] of Object.entries(lock.packages))
      if (!path.includes('node_modules/')) entry.version = to
    return `${JSON.stringify(lock, undefined, 2)}\n`
  })
  edit('packages/foundation/stdx/src/version.ts', (text) => text.replace(`'${from}'`, `'${to}'`))
  const kafkajsTarball = (version: string): string =>
    `samsa-kafkajs-${publishedVersion('kafkajs', version)}.tgz`
  for (const path of globSync(['README.md', 'docs/**/*.md'], { cwd: root }))
    edit(path, (text) =>
      text
        .replace(new RegExp(`\\b(samsa(?:-[a-z][a-z\\d]*)*)-${old}\\.tgz`, 'g'), `$1-${to}.tgz`)
        .replaceAll(kafkajsTarball(from), kafkajsTarball(to)),
    )
}
