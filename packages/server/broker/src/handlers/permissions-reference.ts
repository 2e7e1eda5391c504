import { brokerHandlers } from '../handlers/broker-handlers.ts'
import { controllerHandlers } from '../handlers/controller-handlers.ts'
import type { Need } from '../security/authorization/needs.ts'

const DENIALS = ['request', 'item', 'hidden'] as const

/** The text of `docs/reference/permissions.md`. */
export function permissionsReference(): string {
  return [
    '# Permissions',
    'Generated from the handlers by `node packages/server/broker/scripts/write-reference.ts`. [Authorization](../operate/authorization.md) explains how a permission is decided.',
    'The columns state what happens without a permission. Some apply only to some requests of an API: a follower needs ClusterAction to fetch, a consumer Read, and only a restore needs AlterConfigs to produce. APIs in neither table need none.',
    '## Checked by brokers',
    table(brokerHandlers),
    '## Checked by controllers',
    'These include the requests that brokers forward.',
    `${table(controllerHandlers)}\n`,
  ].join('\n\n')
}

function table(
  handlers: readonly { readonly name: string; readonly needs: readonly Need<never>[] }[],
): string {
  const rows = handlers
    .filter(({ needs }) => needs.length > 0)
    .map(({ name, needs }) => {
      const byDenial = Object.groupBy(needs, (need) => need.denial)
      return `| ${name} | ${DENIALS.map((denial) => byDenial[denial]?.map(needText).join(', ')).join(' | ')} |`
    })
  return [
    '| API | the request fails | the resource gets an error | it is left out |',
    '|---|---|---|---|',
    ...rows,
  ].join('\n')
}

function needText({ operation, resource, or }: Need<never>): string {
  const other =
    or === undefined
      ? ''
      : ` (or ${or.operation} on ${or.resource === 'Cluster' ? '' : 'any '}${or.resource})`
  return `${operation} on ${resource}${other}`
}
