import { Timeline } from '@samsa/operations'
import { EVENT_KINDS } from '@samsa/health'
import * as v from 'valibot'
import type { Clients } from '../server/clients.ts'
import { visibleAlerts } from './alerts.ts'
import { fields, int32, int64, name, optional } from './operation.ts'
import type { Operations } from './operation.ts'

/** On Apache Kafka a timeline remembers what it has seen, so each identity has its own. */
const timelines = new WeakMap<Clients, Timeline>()

export const timelineOperations: Operations<'timeline'> = {
  timeline: {
    summary: 'Lists elections, ISR changes, rebalances, configuration changes and alerts',
    kind: 'read',
    input: fields({
      fromMs: optional(int64),
      toMs: optional(int64),
      kinds: optional(v.pipe(v.array(v.picklist(EVENT_KINDS)), v.maxLength(EVENT_KINDS.length))),
      topic: optional(name),
      group: optional(name),
      broker: optional(int32),
      limit: optional(v.pipe(int32, v.minValue(1), v.maxValue(5000))),
    }),
    async run(call, query) {
      const timeline = timelines.get(call.clients) ?? new Timeline(call.clients.cluster)
      timelines.set(call.clients, timeline)
      const page = await timeline.read({ ...query, alerts: () => visibleAlerts(call) })
      const events = page.events.map(({ id, timeMs, kind, severity, summary, ...rest }) => {
        const { cause = null, topics = [], group = null } = rest
        return { id, timeMs, kind, severity, summary, cause, topics, group }
      })
      return { ...page, events: events.reverse() }
    },
  },
}
