// One REST API for both workers. Requests arrive here when they are authenticated and authorized.
import { HttpError } from '@samsa/http'
import type { HttpRequest, Reply } from '@samsa/http'
import type { JavaClass } from '@samsa/java-bridge'
import { isPlainObject, unlessThrown } from '@samsa/stdx'
import { parseJson } from '@samsa/values'
import type { RawConfig } from '../config/worker-config.ts'
import { CONNECTOR, parseWorkId, workId } from '../group/work.ts'
import { diagnostics, formatSamples, statusSamples } from '../rest/diagnostics.ts'
import { flag } from '../rest/http-rules.ts'
import { json, NO_CONTENT } from '../rest/route.ts'
import type { Call, ConnectRoute } from '../rest/route.ts'
import { isTextMap, parseJsonAsTexts } from '../storage/json.ts'
import { samplesOf } from '../task/calls.ts'
import { WORKER_KEY } from '../worker/connector-changes.ts'
import { Leader } from '../worker/leader.ts'
import { putJavaConnector, validateJavaConnector } from './changes.ts'
import { findClass } from './java-group.ts'
import type { JavaGroup } from './java-group.ts'

/** Samsa's handlers serve these from the topics of the Java group. */
const READS =
  /^GET \/connectors\/:name(\/(config|status|tasks|topics|tasks\/:task\/status))?$|\/compare$/

interface Routed {
  readonly group: JavaGroup
  readonly call: Call
  readonly route: ConnectRoute
  readonly request: HttpRequest
  readonly body: string
}

export async function serve(routed: Routed): Promise<Reply> {
  const { route, request } = routed
  const name = request.params['name'] ?? ''
  const line = `${route.method} ${route.path}`
  switch (line) {
    case 'GET /connectors':
      return await listConnectors(routed)
    case 'POST /connectors':
    case 'PUT /connectors/:name/config':
    case 'PATCH /connectors/:name/config':
    case 'DELETE /connectors/:name':
      return await change(routed)
    case 'GET /connector-plugins':
      return await listPlugins(routed)
    case 'GET /connector-plugins/:name/config':
      return (await isJavaClass(routed, name)) ? await pass(routed) : await runOwn(routed)
    case 'PUT /connector-plugins/:name/config/validate':
      return await validate(routed, name)
    case 'GET /metrics':
      return await metrics(routed)
    case 'PUT /admin/loggers/:name':
    case 'GET /admin/loggers/:name':
      return /^(root$|samsa)/i.test(name) ? await runOwn(routed) : await pass(routed)
  }
  if (route.need === 'signature' || !route.path.startsWith('/connectors/:name'))
    return await runOwn(routed)
  if (!(await isJavaConnector(routed, name))) return await runOwn(routed)
  if (route.path.endsWith('/diagnostics')) return await diagnose(routed, name)
  return READS.test(line) ? await runOnJavaState(routed) : await pass(routed)
}

async function runOwn({ route, call, request, body }: Routed): Promise<Reply> {
  return await route.run(call, request, body)
}

/** Runs Samsa's handler on the state of the Java group. */
async function runOnJavaState({ group, route, call, request, body }: Routed): Promise<Reply> {
  const { services } = group.connectors
  const leader = new Leader(services, call.membership, call.peers)
  const reply = await route.run({ ...call, services, leader }, request, body)
  return { ...reply, body: group.connectors.hideAdded(reply.body) }
}

/** Passes the request to Apache's worker. */
async function pass(routed: Routed): Promise<Reply> {
  const { group, request, body } = routed
  const query = new URLSearchParams(request.query)
  // It counts the hops between Samsa's workers.
  query.delete('forward')
  const path = `${pathOf(routed)}?${query.toString()}`
  const reply = await group.send({ method: request.method, path, body })
  if (reply.status >= 300)
    return { ...reply, body: group.connectors.hide(request.params['name'] ?? '', reply.body) }
  if (request.method !== 'GET') await group.connectors.catchUp()
  return reply
}

/** Not the client's own path: Apache's worker would read `a;b` there as the name `a`. */
function pathOf({ route, request }: Routed): string {
  return route.path.replaceAll(/:(\w+)/g, (_, key) => encodeURIComponent(request.params[key] ?? ''))
}

async function isJavaConnector({ group, call }: Routed, name: string): Promise<boolean> {
  if (call.services.stores.configs.connectors.has(name)) return false
  // Another worker may just have created it.
  if (!group.connectors.has(name)) await group.connectors.catchUp()
  return group.connectors.has(name)
}

/** If both workers have a class, its full name means Java's, and its short name Samsa's. */
async function isJavaClass({ group, call }: Routed, name: string): Promise<boolean> {
  const found = findClass(await group.classes(), name)
  if (found === undefined) return false
  return call.services.plugins.named(name).length === 0 || found.class === name.trim()
}

/** A connector stays on its worker, because its offsets are there. */
async function runsOnJava(routed: Routed, name: string, config: RawConfig): Promise<boolean> {
  const { group, call } = routed
  const className = config['connector.class'] ?? ''
  const wanted = config[WORKER_KEY]?.trim()
  if (wanted !== undefined && wanted !== 'java' && wanted !== 'samsa')
    throw new HttpError(400, `${WORKER_KEY} must be java or samsa, not ${wanted}`)
  const isJava = await isJavaConnector(routed, name)
  if (!isJava && !call.services.stores.configs.connectors.has(name))
    return wanted === undefined ? await isJavaClass(routed, className) : wanted === 'java'
  const isOwnClass = call.services.plugins.named(className).length > 0
  const isInstalled = findClass(await group.classes(), className) !== undefined
  const stored = group.connectors.services.stores.configs.connectors.get(name)?.config
  const lacksClass = isJava
    ? isOwnClass && !isInstalled && stored?.['connector.class'] !== className
    : !isOwnClass && isInstalled
  if (wanted === undefined ? !lacksClass : isJava === (wanted === 'java')) return isJava
  throw new HttpError(
    routed.route.method === 'POST' ? 409 : 400,
    `Connector ${name} already exists on ${isJava ? 'the Java' : "Samsa's"} worker, and its offsets cannot follow it to the other. Choose another name, or first run: samsa connect delete ${name}`,
  )
}

/** Samsa's leader makes the changes of both workers one after another, so a name is unique. */
async function change(routed: Routed): Promise<Reply> {
  const { group, call, request, body } = routed
  const { method } = request
  const parsed = unlessThrown(() => parseJsonAsTexts(body))
  const creation = method === 'POST' && isPlainObject(parsed) ? parsed : undefined
  const given = method === 'DELETE' ? {} : creation === undefined ? parsed : creation['config']
  const name = request.params['name'] ?? creation?.['name'] ?? ''
  // Samsa's handler reports what is wrong with the body.
  if (!isTextMap(given) || typeof name !== 'string') return await runOwn(routed)
  const key = creation === undefined ? name : name.trim()
  await call.leader.mustLead()
  return await call.services.exclusively(`route ${key}`, async () => {
    await Promise.all([group.connectors.catchUp(), call.services.stores.log('config').catchUp()])
    const { stores, secrets } = group.connectors.services
    const before = stores.configs.connectors.get(key)?.config
    if (method === 'DELETE' || method === 'PATCH')
      if (!(await isJavaConnector(routed, key))) return await runOwn(routed)
    if (method === 'DELETE') return await remove(routed, key)
    const merged = Object.entries({ ...secrets.show(before ?? {}), ...given })
    const config =
      method === 'PATCH' ? Object.fromEntries(merged.filter(([, value]) => value !== null)) : given
    if (!(await runsOnJava(routed, key, config))) return await runOwn(routed)
    return await putJavaConnector(group, call, key, config, creation)
  })
}

/** It also works after the last plugin is uninstalled. */
async function remove(routed: Routed, name: string): Promise<Reply> {
  if (await routed.group.hasWorkers()) return await pass(routed)
  await routed.group.connectors.remove(name)
  return NO_CONTENT
}

async function validate(routed: Routed, className: string): Promise<Reply> {
  const given = unlessThrown(() => parseJsonAsTexts(routed.body))
  if (!isTextMap(given)) return await runOwn(routed)
  const config = { 'connector.class': className, ...given }
  return (await runsOnJava(routed, given['name'] ?? '', config))
    ? await validateJavaConnector(routed.group, routed.call, pathOf(routed), given)
    : await runOwn(routed)
}

async function listConnectors(routed: Routed): Promise<Reply> {
  const [own, java] = [await runOwn(routed), await runOnJavaState(routed)].map(({ body }) =>
    parseJson(body),
  )
  if (Array.isArray(own) && Array.isArray(java)) return json([...new Set([...own, ...java])])
  return json(Object.fromEntries([java, own].flatMap((all) => Object.entries(all ?? {}))))
}

async function listPlugins(routed: Routed): Promise<Reply> {
  const own: JavaClass[] = JSON.parse((await runOwn(routed)).body)
  const types = flag(routed.request.query, 'connectorsOnly', true)
    ? /^(source|sink)$/
    : /^(source|sink|transformation|predicate|(header_)?converter)$/
  const java = (await routed.group.classes()).filter(({ type }) => types.test(type))
  const isReplaced = (plugin: JavaClass): boolean =>
    java.some((other) => other.class === plugin.class && other.type === plugin.type)
  return json([...own.filter((plugin) => !isReplaced(plugin)), ...java])
}

async function diagnose({ group, call, request }: Routed, name: string): Promise<Reply> {
  const { statuses } = group.connectors.services.stores.statuses
  const isHere = statuses.get(workId(name))?.workerId === call.reporter.workerId
  const messages = isHere ? group.connectors.warningsOf(name) : []
  return await diagnostics(call, name, flag(request.query, 'forward', true), {
    statuses,
    warnings: messages.map((message) => ({ task: CONNECTOR, message })),
    metrics: (await group.local.samples()).filter(({ labels }) => labels['connector'] === name),
  })
}

async function metrics(routed: Routed): Promise<Reply> {
  const { connectors, local } = routed.group
  const own = await runOwn(routed)
  if (local.plugins.length === 0) return own
  const here = [...connectors.services.stores.statuses.statuses].filter(
    ([, { workerId }]) => workerId === routed.call.reporter.workerId,
  )
  const samples = [
    ...samplesOf('java-worker-metrics', {
      up: Number(local.isReady),
      'failure-total': local.failureCount,
    }),
    ...here.flatMap(([id, { state }]) => statusSamples(id, state)),
    ...here.flatMap(([id]) => {
      const { connector, task } = parseWorkId(id)
      const warnings = connectors.warningsOf(connector).length
      return task === CONNECTOR ? samplesOf('connector-metrics', { warnings }, { connector }) : []
    }),
    ...(await local.samples()),
  ]
  const lines = `${own.body}${formatSamples(samples)}`.split(/(?<=\n)/)
  return { ...own, body: lines.sort().join('') }
}
