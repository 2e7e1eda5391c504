// Lets a user's bundler take a packed library as it is. In an ES module that a bundler has made of
// CommonJS, there is neither a `require` for Node's own modules nor a `__filename`.
import { isBuiltin } from 'node:module'

import type { Plugin } from 'rolldown'

/** What rolldown writes for `import.meta.url`. */
const OWN_URL = 'pathToFileURL(__filename)'
const OWN_OR_PROGRAM_URL =
  'pathToFileURL(typeof __filename === "string" ? __filename : globalThis.process.argv[1] ?? globalThis.process.execPath)'

/** The bundler does not see these uses of `process`, so a chunk may have its own of that name. */
export const portableCode: Plugin = {
  name: 'portable code',
  renderChunk: (code) =>
    code
      .replaceAll(OWN_URL, OWN_OR_PROGRAM_URL)
      .replace(/(?<![\w.$])require\("([\w:/]+)"\)/g, (call, name: string) =>
        isBuiltin(name) ? `globalThis.process.getBuiltinModule("${name}")` : call,
      ),
}
