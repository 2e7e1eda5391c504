import type { Engine } from './engine.ts'
import { Run } from './run.ts'
import { RunWriter } from './run-writer.ts'
import type { RunInfo } from './run-writer.ts'

/**
 * The files in the directory of one table. A file that the last checkpoint names is kept until the
 * next checkpoint is written.
 */
export class RunFiles {
  writtenBytes = 0
  readonly #engine: Engine
  readonly #path: string
  readonly #suffixBytes: number
  readonly #open = new Set<Run | RunWriter>()
  /** The runs that no checkpoint has flushed yet. */
  readonly #unsynced = new Map<Run, RunWriter['background']>()
  #obsolete: string[] = []
  #nextId: number

  /** Removes the files that the checkpoint does not name. */
  constructor(engine: Engine, path: string, suffixBytes: number, saved: readonly RunInfo[]) {
    this.#engine = engine
    this.#path = path
    this.#suffixBytes = suffixBytes
    this.#nextId = Math.max(0, ...saved.map(({ id }) => id)) + 1
    engine.disk.makeDirectory(path)
    const kept = new Set(saved.map(({ id }) => this.#pathOf(id)))
    for (const name of engine.disk.list(path))
      if (!kept.has(`${path}/${name}`)) engine.disk.remove(`${path}/${name}`)
  }

  open(info: RunInfo): Run {
    const file = this.#engine.disk.open(this.#pathOf(info.id), { readOnly: true })
    try {
      const run = new Run(info, file, this.#engine.indexCache)
      this.#open.add(run)
      return run
    } catch (error) {
      file.close()
      throw error
    }
  }

  create(): RunWriter {
    const id = this.#nextId++
    const writer = new RunWriter(
      id,
      this.#engine.disk.open(this.#pathOf(id), { create: true }),
      this.#engine,
      this.#suffixBytes,
    )
    this.#open.add(writer)
    return writer
  }

  /** Returns the new run, or none if it is empty. */
  finish(writer: RunWriter): Run[] {
    const info = writer.finish()
    if (info === undefined) {
      this.abandon(writer)
      return []
    }
    const run = new Run(info, writer.file, this.#engine.indexCache)
    this.#open.add(run).delete(writer)
    this.#unsynced.set(run, writer.background)
    this.writtenBytes += info.sizeBytes
    return [run]
  }

  abandon(writer: RunWriter): void {
    if (!this.#open.delete(writer)) return
    writer.file.close()
    this.#engine.disk.remove(writer.file.path)
  }

  retire(run: Run): void {
    this.#open.delete(run)
    run.close()
    if (this.#unsynced.delete(run)) this.#engine.disk.remove(run.file.path)
    else this.#obsolete.push(run.file.path)
  }

  /** Makes all runs durable. */
  sync(): void {
    if (this.#unsynced.size === 0) return
    for (const [run, background] of this.#unsynced) {
      if (background.error !== undefined) throw background.error
      run.file.syncNow()
    }
    this.#engine.disk.syncDirectory(this.#path)
    this.#unsynced.clear()
  }

  removeObsolete(): void {
    for (const path of this.#obsolete.splice(0)) this.#engine.disk.remove(path)
  }

  close(): void {
    for (const opened of this.#open) {
      if (opened instanceof Run) opened.close()
      else opened.file.close()
    }
    this.#open.clear()
  }

  #pathOf(id: number): string {
    return `${this.#path}/${id}.run`
  }
}
