import { writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'

import type { Plugin } from 'rolldown'

/** How a source names a module that a worker thread loads: by its path, or itself. */
const REFERENCE = /import\.meta\.resolve\('(\.[^']+\.ts)'\)|(?<=\bmodule: )import\.meta\.url/g
/**
 * Plugins of Connect and topologies of Streams must get the classes of the worker that loads them,
 * so these modules are chunks of the same build.
 */
const HOST_REFERENCE =
  /import\.meta\.resolve\('(@samsa\/connect|[^']+\/(?:connect-task|stream-worker|service-worker)\.ts)'\)/
const JOBS = 'jobs:'
const JOBS_FILE = 'jobs.js'

export const hostModules: Plugin = {
  name: 'modules that load code of the user',
  transform: {
    order: 'pre',
    filter: { id: /\/packages\/[^/]+\/(platform|connect|streams)\/src\//, code: HOST_REFERENCE },
    handler(code, importer) {
      const changed = code.replace(HOST_REFERENCE, (_text, id: string) => {
        const fileName = `${basename(id, '.ts')}-entry.js`
        this.emitFile({ type: 'chunk', id, importer, fileName, preserveSignature: 'strict' })
        return `new URL('./${fileName}', import.meta.url).href`
      })
      return { code: changed, map: null }
    },
  },
}

/**
 * Modules that worker threads load by their addresses, found while a package is bundled. They get
 * files of their own, apart from the package's: jobs are bundled together, since they have most of
 * their code in common, and each has a small file whose `default` it is. Code that both sides use
 * is there twice; sharing it would make files that need each other while they are loaded.
 */
export class WorkerModules {
  readonly #jobs = new Set<string>()
  readonly #workers = new Set<string>()

  readonly plugin: Plugin = {
    name: 'worker modules',
    transform: {
      order: 'pre',
      filter: { id: /\/packages\/[^/]+\/[^/]+\/src\/.*\.ts$/, code: 'import.meta' },
      handler: (code, id) => {
        const changed = code.replace(REFERENCE, (_text, path: string | undefined) => {
          const module = path === undefined ? id : resolve(dirname(id), path)
          // A job that its user does not import is too large for the event loop, and also for the
          // workers of the other jobs.
          const isJob =
            path === undefined ||
            code
              .split('\n')
              .some((line) => /^import (?!type )/.test(line) && line.endsWith(`'${path}'`))
          ;(isJob ? this.#jobs : this.#workers).add(module)
          return `new URL('./${isJob ? jobFile(module) : workerFile(module)}', import.meta.url).href`
        })
        return { code: changed, map: null }
      },
    },
    resolveId: (id) => (id === JOBS ? id : undefined),
    load: (id) => {
      if (id !== JOBS) return undefined
      // Modules are transformed in parallel, and a release must build the same bytes each time.
      return [...this.#jobs]
        .sort()
        .map((module) => `export { default as ${jobName(module)} } from ${JSON.stringify(module)}`)
        .join('\n')
    },
  }

  /** The entry modules that remain to be bundled, by output file name. */
  entries(): ReadonlyMap<string, string> {
    const workers = Array.from(this.#workers, (module) => [workerFile(module), module] as const)
    return new Map([...workers, ...(this.#jobs.size === 0 ? [] : [[JOBS_FILE, JOBS] as const])])
  }

  /** `import()` of CommonJS returns the whole module as `default`. */
  writeJobFiles(folder: string): void {
    for (const module of this.#jobs)
      writeFileSync(
        join(folder, jobFile(module)),
        `module.exports = require('./${JOBS_FILE}').${jobName(module)}\n`,
      )
  }
}

const jobName = (module: string): string => basename(module, '.ts').replaceAll('-', '_')
const jobFile = (module: string): string => `job-${basename(module, '.ts')}.js`
const workerFile = (module: string): string => `worker-${basename(module, '.ts')}.js`
