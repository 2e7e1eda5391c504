// Which packages are published. The list is derived from the manifests, so that a new package
// cannot be forgotten.
import { existsSync } from 'node:fs'

import { root } from '../command.ts'
import { isConnectPlugin, readManifest } from './manifest.ts'
import type { Publication } from './manifest.ts'
import { publishedVersion } from '../release/versions.ts'
import { packageFolder, packageFolders } from '../workspace.ts'

/**
 * The packages with `publishConfig`, the plugins of Connect, and those on which no other package
 * depends, which would otherwise reach no user. `"private": true` excludes one. `samsa` comes last,
 * so that it is only in a registry when its plugins are.
 */
export function publications(): Publication[] {
  const folders = [...packageFolders.keys()]
  const bundled = new Set(
    folders.flatMap((folder) => Object.keys(readManifest(folder).dependencies ?? {})),
  )
  return folders
    .filter((folder) => {
      const manifest = readManifest(folder)
      return (
        manifest['private'] !== true &&
        ('publishConfig' in manifest || isConnectPlugin(folder) || !bundled.has(manifest.name))
      )
    })
    .map(buildPublication)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

function buildPublication(folder: string): Publication {
  const manifest = readManifest(folder)
  const { name, description, keywords = [], samsa } = manifest
  const version = publishedVersion(folder, manifest.version)
  const isPlugin = isConnectPlugin(folder)
  const guides = [samsa?.guide ?? `docs/develop/${folder}.md`, `${packageFolder(folder)}/README.md`]
  return {
    folder,
    name,
    version,
    tarball: `${name.replace('@', '').replace('/', '-')}-${version}.tgz`,
    description:
      description ??
      (isPlugin ? "A plugin for Samsa's Kafka Connect" : `${folder} for Samsa and Apache Kafka`),
    keywords: [...new Set(['kafka', ...(isPlugin ? ['kafka-connect'] : []), ...keywords])],
    guide: guides.find((path) => existsSync(root + path)) ?? 'README.md',
  }
}
