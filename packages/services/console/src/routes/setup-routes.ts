// The routes of the configuration wizard, and who may use them.
import { rejectWith } from '@samsa/http'
import type { Session } from '../login/session.ts'
import type { ConsoleOptions } from '../server/options.ts'
import { jsonReply } from '../server/replies.ts'
import { clusterDraft, clusterName, Setup } from '../server/setup.ts'
import type { SetupUser } from '../server/setup.ts'
import type { Site } from '../server/site.ts'
import { isReadOnly, readInput, requireSession, routeFor } from './api-route.ts'
import type { ApiRoute, Exchange } from './api-route.ts'

const setupRoute = routeFor<{ readonly setup: Setup; readonly caller: SetupUser }>()

const SETUP_ROUTES = [
  setupRoute('POST /api/configuredClusters', {
    summary: 'Lists the clusters of the configuration wizard',
    handle: async ({ setup }) => jsonReply(await setup.list()),
  }),
  setupRoute('POST /api/tryCluster', {
    summary: 'Tries each address of a cluster',
    body: clusterDraft,
    handle: ({ setup, caller }, { body }) => setup.tryCluster(body, caller).then(jsonReply),
  }),
  setupRoute('POST /api/saveCluster', {
    summary: 'Saves a cluster, and serves it at once',
    body: clusterDraft,
    handle: ({ setup, caller }, { body }) => setup.saveCluster(body, caller).then(jsonReply),
  }),
  setupRoute('POST /api/deleteCluster', {
    summary: 'Removes a cluster from the console',
    body: clusterName,
    handle: ({ setup, caller }, { body }) => setup.deleteCluster(body.name, caller).then(jsonReply),
  }),
]

export function setupRoutes(options: ConsoleOptions): ApiRoute[] {
  let setup: Setup | undefined
  return SETUP_ROUTES.map((route) => ({
    ...route,
    async run(exchange, request) {
      const { settings, sites, host } = exchange
      const operation = route.path.slice('/api/'.length)
      const store =
        options.store ?? rejectWith(404, 'The configuration wizard is off: set setup.admins')
      const [site] = sites
      const session = site && (await requireSession(site, exchange))
      const user = session?.user ?? null
      if (site && !maySetUp(exchange, site, session)) {
        const deny = async (): Promise<never> =>
          rejectWith(403, 'The configuration wizard is for the users in setup.admins')
        await site.audit.record({ user, host, operation }, () => ({}), deny)
      }
      const body = await readInput(exchange)
      setup ??= new Setup(sites, store, settings, options)
      // A slow request must not keep the permission of the first set-up, or of a session that has
      // ended.
      if (sites[0] !== site) rejectWith(409, 'The first cluster has changed. Reload the page.')
      const caller = { user, host, isReadOnly: isReadOnly(settings, session) }
      return await route.run({ setup, caller }, request, body)
    },
  }))
}

/**
 * A user of another cluster with the same name can be another person. Without authentication the
 * name is empty, which only `*` matches.
 */
export function maySetUp(
  { settings, sites }: Exchange,
  site: Site | undefined,
  session: Session | undefined,
): boolean {
  if (site === undefined) return true
  return (
    site === sites[0] &&
    session !== undefined &&
    settings.setupAdmins?.test(session.user ?? '') === true
  )
}
