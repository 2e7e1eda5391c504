import type { Meter, MetricRegistry } from '@samsa/metrics'
import type { AcknowledgementBatch } from '@samsa/share'

const DROPPED = 'samsa.share:type=Broker,name=DroppedRecordsPerSec'
const DROPPED_BY_GROUP = 'samsa.share:type=Group,name=DroppedRecordsPerSec'

/** Counts records that were given up without a dead letter. */
export function countDropped(registry: MetricRegistry, group: string, count: number): void {
  registry.meter(DROPPED).count += count
  registry.meter(DROPPED_BY_GROUP, { group }).count += count
}

/** The numbers of acknowledged records, by type. */
export class ShareMeters {
  readonly #byType: readonly Meter[]

  constructor(registry: MetricRegistry) {
    // An alert sees the first increase only if the series has begun with 0.
    registry.meter(DROPPED)
    this.#byType = ['Accept', 'Release', 'Reject', 'Renew'].map((ackType) =>
      registry.meter('kafka.server:type=ShareGroupMetrics,name=RecordAcknowledgementsPerSec', {
        ackType,
      }),
    )
  }

  acknowledged(batches: readonly AcknowledgementBatch[]): void {
    for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
      for (const type of acknowledgeTypes) {
        const meter = this.#byType[type - 1]
        if (meter !== undefined)
          meter.count += acknowledgeTypes.length === 1 ? lastOffset - firstOffset + 1 : 1
      }
    }
  }
}
