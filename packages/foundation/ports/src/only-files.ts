import { DiskError } from './disk.ts'
import type { Disk } from './disk.ts'
import type { World } from './world.ts'

/**
 * A world for a client whose settings come from a user of the cluster. It has no Kerberos, and can
 * read only `files`, which are in Base64 by their paths. So the settings cannot lead to the keys of
 * the node.
 */
export function withOnlyFiles(world: World, files: Readonly<Record<string, string>>): World {
  const disk: Pick<Disk, 'readFile' | 'stat'> = {
    readFile(path) {
      if (!Object.hasOwn(files, path))
        throw new DiskError('ENOENT', path, `${path} was not stored with the settings`)
      return Uint8Array.from(atob(files[path] ?? ''), (character) => character.charCodeAt(0))
    },
    stat: () => undefined,
  }
  const { clock, network, compute, random, cores, web } = world
  // A client calls no other method of the disk.
  return { clock, network, compute, random, cores, ...(web && { web }), disk: disk as Disk }
}
