import { errors } from '../errors.ts'
import { contextNamed } from '../state/subject-name.ts'
import type { Routes, Target } from './call.ts'

/** A node in the tree of paths. */
class Branch {
  readonly handlers = new Map<string, Routes[string]>()
  readonly literals = new Map<string, Branch>()
  parameter: { readonly name: string; readonly branch: Branch } | undefined

  grow(segment: string): Branch {
    if (segment.startsWith(':')) return (this.parameter ??= { name: segment.slice(1), branch: new Branch() }).branch
    const branch = this.literals.get(segment) ?? new Branch()
    this.literals.set(segment, branch)
    return branch
  }
}

/** Finds the handler of a request. Every path also exists below `/contexts/NAME`. */
export class Router {
  readonly #root = new Branch()

  constructor(routes: Routes) {
    for (const [route, handler] of Object.entries(routes)) {
      const [method = '', path = ''] = route.split(' ')
      let branch = this.#root
      for (const segment of segmentsOf(path)) branch = branch.grow(segment)
      branch.handlers.set(method, handler)
    }
  }

  /** Throws a RestError if there is none. */
  find(method: string, url: string): Target & { readonly handler: Routes[string] } {
    const pathEnd = url.includes('?') ? url.indexOf('?') : url.length
    const segments = segmentsOf(url.slice(0, pathEnd))
    const context = segments[0] === 'contexts' && segments.length > 2 ? contextIn(segments.splice(0, 2)[1]) : undefined
    const parameters: Record<string, string> = {}
    let branch = this.#root
    for (const segment of segments) {
      const { literals, parameter } = branch
      const next = literals.get(segment) ?? parameter?.branch
      if (next === undefined) throw errors.unknownPath()
      if (next === parameter?.branch) parameters[parameter.name] = segment
      branch = next
    }
    const handler = branch.handlers.get(method === 'HEAD' ? 'GET' : method)
    if (handler === undefined) throw branch.handlers.size === 0 ? errors.unknownPath() : errors.unknownMethod()
    return { handler, context, parameters, query: new URLSearchParams(url.slice(pathEnd)) }
  }
}

export function contextIn(segment = ''): string {
  if (segment.slice(1, -1).includes(':')) throw errors.badRequest(`The name of the context ${segment} contains a colon`)
  return contextNamed(segment)
}

function segmentsOf(path: string): string[] {
  const segments = path.split('/').filter((segment) => segment !== '')
  try {
    return path.includes('%') ? segments.map(decodeURIComponent) : segments
  } catch {
    throw errors.badRequest(`Invalid percent-encoding in ${path}`)
  }
}
