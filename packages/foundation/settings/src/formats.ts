// Kinds of keys whose values are always given as text.
import { invalidTopicName, unlessThrown } from '@samsa/stdx'
import { custom } from './key.ts'
import type { Key, KeyOptions } from './key.ts'

type Format<T> = <D extends T | undefined>(
  initial: D,
  documentation: string,
  options?: KeyOptions,
) => Key<T | Extract<NoInfer<D>, undefined>>

/** Defines a kind of keys. `read` returns undefined for a text that is not `allowed`. */
export function format<T>(allowed: string, read: (text: string) => T | undefined): Format<T> {
  return (initial, documentation, options) =>
    custom<T, string>('string', initial as T, allowed, documentation, read, options)
}

/** The kind of keys whose text matches a pattern. */
export function matching(pattern: RegExp, allowed: string): Format<string> {
  return format(allowed, (text) => (pattern.test(text) ? text : undefined))
}

export function topicName<D extends string | undefined>(
  initial: D,
  documentation: string,
): Key<string | NoInfer<D>> {
  return format('the name of a topic', (text) =>
    invalidTopicName(text) === undefined ? text : undefined,
  )(initial, documentation)
}

/** A regular expression of Java. `compile` is `wholeMatch` or `partialMatch` of `@samsa/values`. */
export function regExp(
  compile: (pattern: string) => RegExp,
  documentation: string,
): Key<RegExp | undefined> {
  return format('a regular expression', (text) =>
    text === '' ? undefined : unlessThrown(() => compile(text)),
  )(undefined, documentation)
}

/** Any of several names, in the given order. */
export function someOf<const Name extends string>(
  initial: readonly NoInfer<Name>[],
  names: readonly Name[],
  documentation: string,
): Key<readonly Name[]> {
  return format<readonly Name[]>(`a list of ${names.join(', ')}`, (text) => {
    const found = splitList(text).map((item) => names.find((name) => name === item))
    return found.every((name) => name !== undefined) ? found : undefined
  })(initial, documentation)
}

/** A URL with this scheme or its encrypted form. It is a secret, since it can have a password. */
export function url(scheme: string, documentation: string): Key<string | undefined> {
  return format(`a URL with ${scheme} or ${scheme}s`, (text) =>
    isUrl(text, scheme) ? text : undefined,
  )(undefined, documentation, { isSecret: true })
}

/** The same for the HTTP servers of one service. The list can be empty. */
export function urls(documentation: string, options?: KeyOptions): Key<string[] | undefined> {
  return format('URLs with http or https', (text) => {
    const items = splitList(text)
    return items.every((item) => isUrl(item, 'http')) ? items : undefined
  })(undefined, documentation, { ...options, isSecret: true })
}

export interface HostAndPort {
  readonly host: string
  readonly port: number
}

/** Parses where to listen: a port on loopback, or `host:port`. Undefined for any other text. */
export function parseListenAddress(text: string): HostAndPort | undefined {
  const [, host = '127.0.0.1', port] =
    /^(?:http:\/\/)?(?:\[?([^,/]*?)\]?:)?(\d{1,5})$/i.exec(text) ?? []
  return Number(port) <= 65_535 ? { host, port: Number(port) } : undefined
}

function splitList(text: string): string[] {
  return text.match(/[^\s,]+/g) ?? []
}

function isUrl(text: string, scheme: string): boolean {
  return (
    [`${scheme}://`, `${scheme}s://`].some((start) => text.startsWith(start)) && URL.canParse(text)
  )
}
