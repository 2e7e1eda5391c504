// Loading the client is half of the time until a short program has sent its first record. Measure
// changes with bench/src/first-record.ts.
import { pathToFileURL } from 'node:url'
import { isDeepStrictEqual } from 'node:util'

import type { Plugin } from 'rolldown'

import { linkChunk } from './deferred-chunks.ts'

/** Modules of Node that take milliseconds to load, and that many programs never call. */
const RARE_MODULE =
  /^let (\w+) = (require\("node:(?:crypto|zlib|worker_threads|dns|dns\/promises|os)"\));$/gm

/** See deferred-chunks.ts. */
const DEFERRED_CHUNK = /^const (\w+) = (loadChunk\("deferred-\w+"\));$/gm
const EXPORT_GETTER =
  /^Object\.defineProperty\(exports, ["']([\w$]+)["'], \{\s+enumerable: true,\s+get: function ?\(\) \{\s+return ([\w$]+);\s+\}\s+\}\);$/gm

export const fastLoading: Plugin = {
  name: 'fast loading',
  // The protocol's messages and errors are data, and V8 parses JSON faster than object literals.
  load: {
    filter: { id: /\/protocol\/src\/(messages\/\d+-[\w-]+|errors\/\w+-errors)\.ts$/ },
    async handler(id) {
      const exported = Object.entries(await import(pathToFileURL(id).href))
      if (!isDeepStrictEqual(exported, JSON.parse(JSON.stringify(exported)))) return undefined
      const literal = (value: unknown): string => JSON.stringify(JSON.stringify(value))
      return exported
        .map(
          ([name, value]) => `export const ${name} = /*@__PURE__*/ JSON.parse(${literal(value)})`,
        )
        .join('\n')
    },
  },
  // One character beyond ASCII makes V8 hold the whole file in UTF-16.
  generateBundle(_options, files) {
    for (const file of Object.values(files))
      if (file.type === 'chunk') file.code = file.code.replaceAll('…', '\\u2026')
  },
  renderChunk(rendered, { name, isEntry }, _options, { chunks }) {
    const code = withConstantClasses(rendered)
    return loadAtFirstUse(
      isEntry ? code : linkChunk(withoutGetters(code), name, Object.values(chunks)),
    )
  },
}

/** The bundler declares each class with `var`, and V8 does not inline the constructors of those. */
function withConstantClasses(code: string): string {
  const assigned = new Set(code.match(/(?<!^var |[\w$])[A-Z][\w$]*(?= = )/gm))
  return code.replace(/^var ([A-Z][\w$]*) = class\b/gm, (declaration, name: string) =>
    assigned.has(name) ? declaration : `const ${name} = class`,
  )
}

/** Getters are slow to define and to call, and only a variable that changes needs one. */
function withoutGetters(code: string): string {
  const changing = new Set(code.match(/(?<=^let )[\w$]+/gm))
  return code.replace(EXPORT_GETTER, (getter, name: string, variable: string) =>
    changing.has(variable) ? getter : `exports.${name} = ${variable};`,
  )
}

function loadAtFirstUse(code: string): string {
  for (const [declaration, name = '', load] of [RARE_MODULE, DEFERRED_CHUNK].flatMap((pattern) => [
    ...code.matchAll(pattern),
  ])) {
    const lazy = code.replace(declaration, `let ${name};`)
    const uses = lazy.match(new RegExp(`\\b${name}\\b(?!\\.)`, 'g'))
    // Apart from its declaration, the module must only be used for its members.
    if (uses?.length === 1) code = lazy.replaceAll(`${name}.`, `(${name} ??= ${load}).`)
  }
  return code
}
