import type { Disk } from '@samsa/ports'
import { whileDescriptorsLast } from './open-files.ts'
import type { OpenFiles } from './open-files.ts'

/**
 * The disk for all files other than `.log` files. If descriptors run out, it closes idle `.log`
 * files and retries.
 */
export function sparingDisk(disk: Disk, files: OpenFiles): Disk {
  return {
    open: (path, options) => whileDescriptorsLast(files, () => disk.open(path, options)),
    list: (path) => whileDescriptorsLast(files, () => disk.list(path)),
    readFile: (path) => whileDescriptorsLast(files, () => disk.readFile(path)),
    writeFile: (path, bytes, mode) =>
      whileDescriptorsLast(files, () => disk.writeFile(path, bytes, mode)),
    removeTree: (path) => whileDescriptorsLast(files, () => disk.removeTree(path)),
    syncDirectory: (path) => whileDescriptorsLast(files, () => disk.syncDirectory(path)),
    syncDirectoryLater: (path, done) => disk.syncDirectoryLater(path, done),
    syncFileLater: (path, done) => disk.syncFileLater(path, done),
    syncVolumeLater: (path, done) => disk.syncVolumeLater(path, done),
    maxOpenFiles: disk.maxOpenFiles,
    stat: (path) => disk.stat(path),
    makeDirectory: (path) => disk.makeDirectory(path),
    hasOtherCase: (path) => whileDescriptorsLast(files, () => disk.hasOtherCase?.(path) === true),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    space: (path) => disk.space(path),
    lock: (path) => disk.lock(path),
  }
}
