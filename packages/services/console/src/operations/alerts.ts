// The monitor checks no permissions, so these operations ask the cluster for them.
import { rejectWith } from '@samsa/http'
import type { Alert, LagReports } from '@samsa/monitor'
import * as v from 'valibot'
import { describeGroups, listGroups } from './group-state.ts'
import { mayUseCluster, requireOnCluster, visibleTopics } from './lookups.ts'
import type { TopicState } from './lookups.ts'
import { fields, int64, name, nothing, optional } from './operation.ts'
import type { Call, Operations } from './operation.ts'

export const alertOperations: Operations<'alerts' | 'silence' | 'endSilence'> = {
  alerts: {
    summary: 'Lists the alerts and silences',
    kind: 'read',
    input: nothing,
    async run(call) {
      const { monitor } = call.site.cluster
      const maySee = await groupFilter(call)
      const isVisible = ({ group }: { group: string }): boolean => maySee(group)
      const alerts = alertsFor(call, await visibleTopics(call)).map(
        ({ id, groupId, reason, startedAtMs, recoveredAtMs, isSilenced, ...ending }) => ({
          id,
          group: groupId,
          text: reason,
          sinceMs: startedAtMs,
          recoveredAtMs,
          hasLostRecords: ending.hasLostRecords === true,
          hasLostOffsets: ending.hasLostOffsets === true,
          isSilenced,
        }),
      )
      const silences = (monitor?.silences() ?? []).map(({ id, group, endsAtMs, comment }) => ({
        id,
        group,
        untilMs: endsAtMs,
        comment,
      }))
      return { alerts: alerts.filter(isVisible), silences: silences.filter(isVisible) }
    },
  },
  silence: {
    summary: 'Silences the alerts of a group',
    kind: 'change',
    input: fields({ group: name, durationMs: int64, comment: optional(v.string()) }),
    async run(call, silence) {
      await requireControl(call, silence.group)
      await monitorOf(call).silence({ ...silence, createdBy: call.user ?? undefined })
    },
  },
  endSilence: {
    summary: 'Ends a silence',
    kind: 'change',
    input: fields({ id: name }),
    async run(call, { id }) {
      const monitor = monitorOf(call)
      const { group } =
        monitor.silences().find((silence) => silence.id === id) ??
        rejectWith(404, `There is no silence ${id}`)
      await requireControl(call, group)
      await monitor.unsilence(id)
    },
  },
}

async function groupFilter(call: Call): Promise<(groupId: string) => boolean> {
  const { groups, gap } = await listGroups(call)
  const listed = new Set(groups.map(({ groupId }) => groupId))
  const seesAll = await mayUseCluster(call, 'DESCRIBE')
  if (gap !== undefined && !seesAll) throw gap
  return (groupId) => seesAll || listed.has(groupId)
}

/** The alerts of the groups that the user may see. */
export async function visibleAlerts(call: Call): Promise<Alert[]> {
  if ((call.site.cluster.monitor?.alerts().length ?? 0) === 0) return []
  const maySee = await groupFilter(call)
  return alertsFor(call, await visibleTopics(call)).filter(({ groupId }) => maySee(groupId))
}

/**
 * The alerts of all groups. A reason can name a topic, so it is replaced unless the user sees all
 * topics of the group.
 */
export function alertsFor({ site }: Call, visible: readonly TopicState[]): Alert[] {
  const { monitor } = site.cluster
  const names = new Set(visible.map((topic) => topic.name))
  return (monitor?.alerts() ?? []).map((alert) =>
    monitor?.group(alert.groupId)?.partitions.some(({ topic }) => !names.has(topic))
      ? {
          ...alert,
          reason: `The group ${alert.groupId} is behind. You may not see all of its topics.`,
        }
      : alert,
  )
}

function monitorOf({ site }: Call): LagReports {
  return site.cluster.monitor ?? rejectWith(404, 'The console runs without a lag monitor')
}

/** A user who may commit the offsets of a group may silence it. A prefix needs an administrator. */
async function requireControl(call: Call, group: string): Promise<void> {
  const listings = group.endsWith('*')
    ? []
    : (await listGroups(call)).groups.filter(({ groupId }) => groupId === group)
  if (!(await describeGroups(call, listings)).get(group)?.authorizedOperations?.includes('READ'))
    await requireOnCluster(call, 'ALTER')
}
