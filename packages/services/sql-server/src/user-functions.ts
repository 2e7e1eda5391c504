import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { World } from '@samsa/ports'
import { SetupError } from '@samsa/service-kit'
import { messageOf } from '@samsa/stdx'
import { builtInFunctions, isSqlFunction, withFunctions } from '@samsa/streaming-sql'
import type { Functions } from '@samsa/streaming-sql'

/** The built-in functions, and those that the modules export. Rejects with a SetupError. */
export async function loadFunctions(paths: readonly string[], world: World): Promise<Functions> {
  let functions = builtInFunctions(world)
  for (const path of paths) {
    try {
      const exported: object = await import(pathToFileURL(resolve(path)).href)
      const found = Object.values(exported).flat().filter(isSqlFunction)
      if (found.length === 0) throw new Error('It exports no function of defineFunction')
      functions = withFunctions(functions, found)
    } catch (error) {
      throw new SetupError(`Cannot load ${path} of functions.modules: ${messageOf(error)}`)
    }
  }
  return functions
}
