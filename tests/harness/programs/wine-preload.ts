// Works around two differences between Wine 8 and Windows.
import { registerHooks } from 'node:module'
import { Socket } from 'node:net'
import { packageFolder } from '../../../scripts/workspace.ts'

// Wine has no TCP_KEEPIDLE, and a connection that asks for it fails.
Socket.prototype.setKeepAlive = function () {
  return this
}

// Wine shows the links to our packages as folders, and Node strips no types in node_modules.
registerHooks({
  resolve(specifier, context, next) {
    const found = next(specifier, context)
    const url = found.url.replace(/node_modules\/@samsa\/([^/]+)/, (_link, name: string) =>
      packageFolder(name),
    )
    return url === found.url ? found : { url }
  },
})
