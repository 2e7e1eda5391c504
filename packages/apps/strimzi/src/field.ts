/**
 * - note: it works differently here, or is not needed.
 * - warning: it is not honoured.
 * - error: it is not honoured and concerns security or data, or it is unknown or invalid.
 */
export type Level = 'note' | 'warning' | 'error'

export interface Finding {
  readonly level: Level
  /** Such as `spec.kafka.listeners[1].authentication`. */
  readonly path: string
  /** The paths of all values below `path` that are left out with it. */
  readonly fields: readonly string[]
  readonly message: string
}

export type Fields = Readonly<Record<string, unknown>>

interface Report {
  readonly findings: Finding[]
  isInvalid: boolean
}

/**
 * A value of a resource that remembers whether it has been read, so that `reportUnread` finds all
 * that the conversion has passed over. As in Kubernetes, null counts as absent.
 */
export class Field {
  /** The key under which it stands. */
  readonly name: string
  readonly path: string
  /** To look at it does not count as reading. */
  readonly value: unknown
  readonly #report: Report
  readonly #children = new Map<string, Field>()
  #state: 'unread' | 'open' | 'read' = 'unread'

  private constructor(report: Report, name: string, path: string, value: unknown) {
    this.#report = report
    this.name = name
    this.path = path
    this.value = value ?? undefined
  }

  static root(resource: unknown): Field {
    return new Field({ findings: [], isInvalid: false }, '', '', resource)
  }

  /** Those of the whole resource. */
  get findings(): readonly Finding[] {
    return this.#report.findings
  }

  /** Whether the resource must be left out. */
  get isInvalid(): boolean {
    return this.#report.isInvalid
  }

  get isPresent(): boolean {
    return this.value !== undefined
  }

  get(key: string): Field {
    const map = this.#open(isMap, 'a map') ?? {}
    return this.#child(key, childPath(this.path, key), Object.hasOwn(map, key) ? map[key] : null)
  }

  entries(): Field[] {
    return Object.keys(this.#open(isMap, 'a map') ?? {}).map((key) => this.get(key))
  }

  items(): Field[] {
    return (this.#open(isList, 'a list') ?? []).map((item, at) =>
      this.#child(String(at), `${this.path}[${at}]`, item).required(),
    )
  }

  required(): this {
    if (!this.isPresent) this.reject('is required')
    return this
  }

  /** Reads it with all that is below it. */
  take(): unknown {
    this.#state = 'read'
    return this.value
  }

  string(pattern = /^/): string | undefined {
    const value = this.take()
    if (typeof value === 'string' && pattern.test(value)) return value
    return this.#expect(typeof value === 'string' ? `a string like ${pattern.source}` : 'a string')
  }

  integer(min: number, max = Number.MAX_SAFE_INTEGER): number | undefined {
    const value = this.take()
    const integer = Number.isInteger(value) ? Number(value) : NaN
    if (integer >= min && integer <= max) return integer
    return this.#expect(`a whole number from ${min} to ${max}`)
  }

  boolean(): boolean | undefined {
    const value = this.take()
    return typeof value === 'boolean' ? value : this.#expect('true or false')
  }

  oneOf<const T extends string>(choices: readonly T[]): T | undefined {
    const value = this.take()
    return (
      choices.find((choice) => choice === value) ?? this.#expect(`one of ${choices.join(', ')}`)
    )
  }

  /** Reports something about it, also if it is absent. */
  remark(level: Level, message: string): void {
    this.#report.findings.push({ level, path: this.path, fields: [], message })
  }

  /** Leaves it out, and reports that if it is present. */
  drop(level: Level, message: string): undefined {
    if (!this.isPresent) return
    const fields = leafPaths(this.path, this.take()).filter((path) => path !== this.path)
    this.#report.findings.push({ level, path: this.path, fields, message })
  }

  dropKeys(level: Level, keys: readonly string[], message: string): void {
    for (const key of keys) this.get(key).drop(level, message)
  }

  /** Leaves out the members of a map that have not been read so far. */
  dropRest(level: Level, message: string): void {
    for (const child of this.entries()) if (child.#state === 'unread') child.drop(level, message)
  }

  /** Leaves out the whole resource, because what remains without this field could do harm. */
  reject(message: string): undefined {
    this.#report.isInvalid = true
    this.remark('error', `${message}. The resource is left out`)
  }

  /** An unknown field is an error, because it can be a security setting of a newer Strimzi. */
  reportUnread(): void {
    if (this.#state === 'unread') this.drop('error', 'is unknown')
    if (this.#state !== 'open') return
    const children = isList(this.value) ? [...this.#children.values()] : this.entries()
    for (const child of children) child.reportUnread()
  }

  #open<T>(isExpected: (value: unknown) => value is T, expected: string): T | undefined {
    if (!isExpected(this.value)) return this.#state === 'read' ? undefined : this.#expect(expected)
    if (this.#state === 'unread') this.#state = 'open'
    return this.value
  }

  #child(key: string, path: string, value: unknown): Field {
    const child = this.#children.get(key) ?? new Field(this.#report, key, path, value)
    this.#children.set(key, child)
    return child
  }

  /** The message does not quote the value, which may be a secret. */
  #expect(expected: string): undefined {
    if (this.take() !== undefined) this.reject(`must be ${expected}`)
  }
}

export function isMap(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

export function isList(value: unknown): value is unknown[] {
  return Array.isArray(value)
}

/** Undefined instead of an empty map or list, which would only clutter the output. */
export function unlessEmpty<T extends object>(value: T): T | undefined {
  return Object.values(value).some((member) => member !== undefined) ? value : undefined
}

function childPath(parent: string, key: string): string {
  return parent === '' ? key : `${parent}.${key}`
}

function leafPaths(path: string, value: unknown): string[] {
  const below = isList(value)
    ? value.flatMap((item, at) => leafPaths(`${path}[${at}]`, item))
    : Object.entries(isMap(value) ? value : {}).flatMap(([key, member]) =>
        leafPaths(childPath(path, key), member),
      )
  return below.length > 0 ? below : [path]
}
