import { useApi, useSession } from '../data/queries.ts'
import type { Sent } from '../data/requests.ts'
import { ChartCard } from '../components/chart.tsx'
import { Loaded, Notice } from '../components/status.tsx'
import { byteRate, latency, rate } from '../text/figures.ts'

const SAMPLING = { refetchInterval: 5000, refetchIntervalInBackground: true } as const

export function Throughput({ label, of }: { label: string; of: Sent<'throughput'> }) {
  return (
    <Loaded query={useApi('throughput', of)}>
      {(samples) => (
        <ChartCard
          label={label}
          samples={samples}
          lines={{ Records: (sample) => sample.perSecond }}
          format={rate}
        />
      )}
    </Loaded>
  )
}

export function ClusterTraffic() {
  const { has } = useSession()
  return (
    <div className="halves">
      {has.monitor && <Throughput label="Records written" of={{}} />}
      {has.metrics ? (
        <BrokerTraffic />
      ) : (
        <Notice tone="note">
          Bytes and latencies come from the brokers’ metrics: set <code>metrics.urls</code>.
        </Notice>
      )}
    </div>
  )
}

function BrokerTraffic() {
  return (
    <Loaded query={useApi('brokerTraffic', {}, SAMPLING)}>
      {({ samples, problems }) => (
        <>
          <ChartCard
            label="Bytes of clients"
            samples={samples}
            lines={{
              In: (sample) => sample.bytesInPerSecond,
              Out: (sample) => sample.bytesOutPerSecond,
            }}
            format={byteRate}
          />
          <ChartCard
            label="Produce latency"
            samples={samples}
            lines={{
              p99: (sample) => sample.produceP99Ms,
              Median: (sample) => sample.produceMedianMs,
            }}
            format={latency}
          />
          <ChartCard
            label="Fetch latency, without the wait for records"
            samples={samples}
            lines={{ p99: (sample) => sample.fetchP99Ms, Median: (sample) => sample.fetchMedianMs }}
            format={latency}
          />
          {problems.map((problem) => (
            <Notice key={problem} tone="warning">
              The charts lack a broker. {problem}
            </Notice>
          ))}
          <small>
            Latencies are those of the slowest broker. They and the bytes are sampled while somebody
            has this view open.
          </small>
        </>
      )}
    </Loaded>
  )
}
