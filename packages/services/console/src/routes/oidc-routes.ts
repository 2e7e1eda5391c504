import { rejectWith, stringParameter } from '@samsa/http'
import type { ServerReply } from '@samsa/http'
import type { World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import * as v from 'valibot'
import { OidcLogins } from '../login/oidc.ts'
import { redirect } from '../server/replies.ts'
import type { Settings } from '../server/settings.ts'
import { findSite, ofCluster, routeFor } from './api-route.ts'
import type { ApiRoute, Exchange } from './api-route.ts'

const route = routeFor<Exchange>()

/** They are open to everyone. A browser navigates to them, so an error leads to the login page. */
export function oidcRoutes(settings: Settings, world: World): ApiRoute[] {
  const logins = settings.oidc && new OidcLogins(settings.oidc, world)
  const home = `${settings.basePath}/`
  const withProvider = async (step: (oidc: OidcLogins) => Promise<ServerReply>) => {
    try {
      return await step(logins ?? rejectWith(404, 'OpenID Connect is not configured'))
    } catch (error) {
      return redirect(`${home}?loginError=${encodeURIComponent(messageOf(error))}`)
    }
  }
  return [
    route('GET /api/oidc/start', {
      summary: 'Redirects to the OpenID Connect provider',
      query: { ...ofCluster, next: v.optional(stringParameter('The path to return to'), home) },
      handle: ({ cookies }, { query }) =>
        withProvider(async (oidc) => {
          const { location, attempt } = await oidc.start(query.cluster ?? null, query.next)
          return redirect(location, cookies.set('oidc', attempt))
        }),
    }),
    route('GET /api/oidc/callback', {
      summary: "Starts a session with the provider's response",
      query: { code: v.optional(stringParameter('The authorization code'), '') },
      handle: (exchange, { query }) => withProvider((oidc) => logIn(oidc, exchange, query.code)),
    }),
  ]
}

async function logIn(oidc: OidcLogins, exchange: Exchange, code: string): Promise<ServerReply> {
  const { sites, request, cookies, host } = exchange
  // Each code costs a request to the provider.
  const finish = (): ReturnType<OidcLogins['finish']> =>
    oidc.finish(cookies.get('oidc'), request.query)
  const { cluster, next, credential } = await findSite(sites).limited(
    { host, token: code },
    finish,
    () => true,
  )
  const site = findSite(sites, cluster)
  return redirect(next, [
    ...cookies.set(site.cookie, await site.logIn(credential, host)),
    ...cookies.set('oidc', ''),
  ])
}
