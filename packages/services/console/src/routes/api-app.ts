import { createApp, rejectWith } from '@samsa/http'
import type { HttpApp, Middleware, ServerReply } from '@samsa/http'
import { Cookies } from '../login/cookies.ts'
import type { ConsoleOptions } from '../server/options.ts'
import type { Settings } from '../server/settings.ts'
import { Site } from '../server/site.ts'
import { oidcRoutes } from './oidc-routes.ts'
import { operationRoutes } from './operation-routes.ts'
import { sessionRoutes } from './session-routes.ts'
import { setupRoutes } from './setup-routes.ts'

/** Serves all under /api. The wizard changes `sites`, and the caller closes them. */
export function createApi(
  options: ConsoleOptions,
  settings: Settings,
  middleware: readonly Middleware[],
  onError: (error: unknown) => ServerReply,
): { app: HttpApp; sites: readonly Site[] } {
  const sites = options.clusters.map((cluster) => new Site(cluster, settings, options))
  const isHttps = (settings.url?.protocol ?? options.scheme).startsWith('https')
  const app: HttpApp = createApp({
    title: 'Samsa console',
    authentication: [],
    routes: [
      ...sessionRoutes,
      ...oidcRoutes(settings, options.world),
      ...setupRoutes(options),
      ...operationRoutes(),
    ],
    middleware,
    serve(route, request) {
      const cookies = new Cookies(request.headers, isHttps, settings.basePath)
      const host = request.connection.remoteHost
      return route.run({ settings, sites, request, cookies, host }, request)
    },
    notFound: ({ path }, methods) =>
      methods.length === 0
        ? rejectWith(404, `There is no operation ${path.slice('/api/'.length)}`)
        : rejectWith(405, `The operation is called with ${methods.join()}`),
    onError,
  })
  return { app, sites }
}
