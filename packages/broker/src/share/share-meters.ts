import type { Meter, MetricRegistry } from '@samsa/metrics'
import type { AcknowledgementBatch } from '@samsa/share'

/** The meters of share requests, for all topics together. Requests count once for each partition. */
export class ShareMeters {
  readonly fetches: Meter
  readonly failedFetches: Meter
  readonly acknowledgements: Meter
  readonly failedAcknowledgements: Meter
  readonly #byType: readonly Meter[]

  constructor(registry: MetricRegistry) {
    const requests = (name: string): Meter => registry.meter(`kafka.server:type=BrokerTopicMetrics,name=${name}RequestsPerSec`)
    this.fetches = requests('TotalShareFetch')
    this.failedFetches = requests('FailedShareFetch')
    this.acknowledgements = requests('TotalShareAcknowledgement')
    this.failedAcknowledgements = requests('FailedShareAcknowledgement')
    this.#byType = ['Accept', 'Release', 'Reject', 'Renew'].map((ackType) =>
      registry.meter('kafka.server:type=ShareGroupMetrics,name=RecordAcknowledgementsPerSec', { ackType }),
    )
  }

  acknowledged(batches: readonly AcknowledgementBatch[]): void {
    for (const { firstOffset, lastOffset, acknowledgeTypes } of batches) {
      for (const type of acknowledgeTypes) {
        const meter = this.#byType[type - 1]
        if (meter !== undefined) meter.count += acknowledgeTypes.length === 1 ? lastOffset - firstOffset + 1 : 1
      }
    }
  }
}
