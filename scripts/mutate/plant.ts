import { registerHooks } from 'node:module'
import { pathToFileURL } from 'node:url'
import { root } from '../command.ts'

/** Changes the source of a module when this process loads it. The file stays as it is. `path` is relative to the repository. */
export function plant(path: string, change: (source: string) => string): void {
  const faulty = pathToFileURL(root + path).href
  registerHooks({
    load(url, context, nextLoad) {
      const module = nextLoad(url, context)
      return url === faulty ? { ...module, source: change(String(module.source)) } : module
    },
  })
}
