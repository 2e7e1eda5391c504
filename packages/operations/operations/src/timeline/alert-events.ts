import type { Cluster } from '@samsa/client'
import type { ClusterEvent } from '@samsa/health'
import { StateTopic } from '../state-topic.ts'

/** What the timeline needs of an alert of the lag monitor. */
export interface TimelineAlert {
  readonly id: string
  readonly groupId: string
  readonly severity: 'WARN' | 'ERR'
  readonly reason: string
  readonly startedAtMs: number
  readonly recoveredAtMs: number | null
  readonly hasLostRecords?: boolean
  readonly hasLostOffsets?: boolean
}

/** Returns a function that reads the alerts in a monitor's topic. That needs Read on the topic. */
export function storedAlerts(cluster: Cluster, topicName: string): () => Promise<TimelineAlert[]> {
  const topic = new StateTopic(cluster, topicName)
  return async () => {
    await topic.read()
    return [...topic.entries].flatMap(([key, { value }]) =>
      key.startsWith('alert/') && hasAlert(value) ? value.incident : [],
    )
  }
}

function hasAlert(value: unknown): value is { readonly incident: TimelineAlert } {
  const { groupId, startedAtMs } = Object(Object(value).incident)
  return typeof groupId === 'string' && typeof startedAtMs === 'number'
}

export function alertEvents(alert: TimelineAlert): ClusterEvent[] {
  const { id, groupId: group, startedAtMs, recoveredAtMs } = alert
  const began: ClusterEvent = {
    id: `alert-${id}`,
    timeMs: startedAtMs,
    kind: 'alert',
    severity: alert.severity === 'ERR' ? 'critical' : 'warning',
    summary: 'An alert began.',
    cause: alert.reason,
    group,
  }
  if (recoveredAtMs === null) return [began]
  const loss = describeLoss(alert)
  return [
    began,
    {
      id: `recovery-${id}`,
      timeMs: recoveredAtMs,
      kind: 'alert',
      severity: loss === undefined ? 'note' : 'warning',
      summary: loss ?? 'The group recovered.',
      group,
    },
  ]
}

function describeLoss({ hasLostRecords, hasLostOffsets }: TimelineAlert): string | undefined {
  if (hasLostOffsets === true) return 'The alert ended, because the offsets of the group are gone.'
  return hasLostRecords === true
    ? 'The alert ended, but records were deleted before the group read them.'
    : undefined
}
