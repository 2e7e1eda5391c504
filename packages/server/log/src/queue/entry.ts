import type { FileStat } from '@samsa/ports'

/** A write, or without `bytes` a truncation to `position`. */
export interface ContentChange {
  readonly position: number
  readonly bytes?: Uint8Array
  readonly timeMs: number
}

/** A name in a directory. */
interface Place {
  readonly parent: Entry | undefined
  readonly name: string
}

/**
 * A file, a directory or a missing name, as the callers have left it. Entries form a tree of the
 * paths that have queued calls or open files. All other paths are as on the device.
 */
export class Entry implements Place {
  parent: Entry | undefined
  name: string
  /** Where it is on the device: at its place if undefined, and nowhere if null. */
  stored: Place | null | undefined
  /** What it is while it is not on the device; undefined for a removed name. */
  created: FileStat | undefined
  /** The changes of its content that the device may lack, in their order. */
  changes: ContentChange[] = []
  /** The queued calls that concern it. */
  calls = 0
  /** It was removed or replaced, so only its open files reach it. */
  isDetached = false
  children: Map<string, Entry> | undefined
  /** Each keeps a descriptor when it is told that the name will go. */
  files: Set<{ pin(): void }> | undefined

  /** The name of the root is its path. */
  constructor(parent: Entry | undefined, name: string) {
    this.parent = parent
    this.name = name
  }

  get path(): string {
    return this.parent === undefined ? this.name : `${this.parent.path}/${this.name}`
  }

  /** Its path after the calls that are known to be made; undefined if it has none. */
  get storedPath(): string | undefined {
    if (this.stored === null) return undefined
    const { parent, name } = this.stored ?? this
    if (parent === undefined) return name
    const { storedPath } = parent
    return storedPath === undefined ? undefined : `${storedPath}/${name}`
  }

  /** The entry of a path at or below this one. Call its `prune` when you are done with it. */
  find(path: string): Entry {
    const names = path.slice(this.name.length).split('/')
    return names.reduce<Entry>((entry, name) => (name === '' ? entry : entry.#child(name)), this)
  }

  /** Leaves the tree unless something depends on it. */
  prune(): void {
    const { parent, name } = this
    const isNeeded = this.calls > 0 || (this.children?.size ?? 0) + (this.files?.size ?? 0) > 0
    if (isNeeded || parent?.children?.get(name) !== this) return
    parent.children.delete(name)
    parent.prune()
  }

  /** Makes the open files at and below it independent of their names. */
  pin(): void {
    for (const file of this.files ?? []) file.pin()
    for (const child of this.children?.values() ?? []) child.pin()
  }

  /** Gives its name to a new entry that is not on the device. Call `pin` before. */
  replace(created: FileStat | undefined): Entry {
    this.#detach()
    return this.#successor(created)
  }

  /** Takes the name of `target`, after its `pin`. Returns the entry of the name that is now missing. */
  moveTo(target: Entry): Entry {
    if (this.stored === undefined) this.stored = { parent: this.parent, name: this.name }
    const missing = this.#successor(undefined)
    target.#detach()
    this.parent = target.parent
    this.name = target.name
    this.parent?.children?.set(this.name, this)
    return missing
  }

  /** A call gives it its present name. Returns the function for when that call is made. */
  awaitName(): () => void {
    const place = { parent: this.parent, name: this.name }
    this.calls++
    return () => {
      if (!this.#isOnlyInMemory) this.stored = place
      this.#made()
    }
  }

  /** The same for a change of its content. Without a name, memory is all that it has. */
  awaitChange(change: ContentChange): () => void {
    this.changes.push(this.#isOnlyInMemory ? ownCopy(change) : change)
    this.calls++
    return () => {
      if (!this.#isOnlyInMemory) this.changes.shift()
      this.#made()
    }
  }

  /** Whether no queued change touches the range. */
  isWritten(position: number, length: number): boolean {
    return this.changes.every(
      (change) =>
        change.position >= position + length ||
        change.position + (change.bytes?.length ?? Infinity) <= position,
    )
  }

  /** The size after the changes. The device may have made some of them already. */
  sizeAfter(storedBytes: number): number {
    return this.changes.reduce(
      (size, { position, bytes }) =>
        bytes === undefined ? position : Math.max(size, position + bytes.length),
      storedBytes,
    )
  }

  /** Whether queued writes supply all of the range. */
  covers(position: number, length: number): boolean {
    let end = position
    for (const { position: start, bytes } of this.changes)
      if (bytes !== undefined && start <= end) end = Math.max(end, start + bytes.length)
    return end >= position + length
  }

  /** Applies the changes to the bytes from `position` on, which may have some of them already. */
  applyChanges(into: Uint8Array, position: number): void {
    for (const { position: start, bytes } of this.changes) {
      const at = Math.max(0, start - position)
      const from = Math.max(0, position - start)
      if (bytes === undefined) into.fill(0, at)
      else if (at < into.length && from < bytes.length)
        into.set(bytes.subarray(from, from + into.length - at), at)
    }
  }

  get #isOnlyInMemory(): boolean {
    return this.isDetached && this.stored === null && this.created?.isDirectory === false
  }

  #child(name: string): Entry {
    let child = this.children?.get(name)
    if (child === undefined)
      (this.children ??= new Map()).set(name, (child = new Entry(this, name)))
    return child
  }

  #successor(created: FileStat | undefined): Entry {
    const successor = new Entry(this.parent, this.name)
    successor.stored = null
    successor.created = created
    this.parent?.children?.set(this.name, successor)
    return successor
  }

  #made(): void {
    if (--this.calls > 0 || this.isDetached) return
    this.stored = this.created = undefined
    this.prune()
  }

  #detach(): void {
    for (const child of this.children?.values() ?? []) child.#detach()
    this.isDetached = true
    if (this.#isOnlyInMemory) this.changes = this.changes.map(ownCopy)
  }
}

/** The bytes of a call are valid only until it is made. */
function ownCopy(change: ContentChange): ContentChange {
  return change.bytes === undefined ? change : { ...change, bytes: new Uint8Array(change.bytes) }
}
