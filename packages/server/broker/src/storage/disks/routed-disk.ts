import type { Disk } from '@samsa/ports'

/** Passes each call to the disk of its path. */
export function routedDisk(system: Disk, diskOf: (path: string) => Disk): Disk {
  return {
    open: (path, options) => diskOf(path).open(path, options),
    stat: (path) => diskOf(path).stat(path),
    hasOtherCase: (path) => diskOf(path).hasOtherCase?.(path) === true,
    list: (path) => diskOf(path).list(path),
    makeDirectory: (path, mode) => diskOf(path).makeDirectory(path, mode),
    rename: (from, to) => diskOf(from).rename(from, to),
    remove: (path) => diskOf(path).remove(path),
    removeTree: (path) => diskOf(path).removeTree(path),
    readFile: (path) => diskOf(path).readFile(path),
    writeFile: (path, bytes, mode) => diskOf(path).writeFile(path, bytes, mode),
    syncDirectory: (path) => diskOf(path).syncDirectory(path),
    syncDirectoryLater: (path, done) => diskOf(path).syncDirectoryLater(path, done),
    syncFileLater: (path, done) => diskOf(path).syncFileLater(path, done),
    syncVolumeLater: (path, done) => diskOf(path).syncVolumeLater(path, done),
    space: (path) => diskOf(path).space(path),
    lock: (path) => system.lock(path),
    maxOpenFiles: system.maxOpenFiles,
  }
}
