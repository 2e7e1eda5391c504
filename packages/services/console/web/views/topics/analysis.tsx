import { messageOf } from '@samsa/stdx'
import { useEffect, useState } from 'react'

import type { Analysis } from '../../data/api.ts'
import { stream } from '../../data/requests.ts'
import { Chart } from '../../components/chart.tsx'
import { Card, Details } from '../../components/page.tsx'
import { ErrorNotice } from '../../components/status.tsx'
import { Table } from '../../components/table.tsx'
import { bytes, count, percent, time } from '../../text/figures.ts'

export function TopicAnalysis({ topic }: { topic: string }) {
  const [{ isRunning, error }, setRun] = useState<{ isRunning: boolean; error?: string }>({
    isRunning: false,
  })
  const [analysis, setAnalysis] = useState<Analysis>()
  useEffect(() => {
    if (!isRunning) return
    const controller = new AbortController()
    const read = async (): Promise<void> => {
      for await (const event of stream('analyze', { topic }, controller.signal)) setAnalysis(event)
      setRun({ isRunning: false })
    }
    read().catch(
      (failure: unknown) =>
        controller.signal.aborted || setRun({ isRunning: false, error: messageOf(failure) }),
    )
    return () => controller.abort()
  }, [topic, isRunning])
  return (
    <>
      <Card
        title="Analysis"
        actions={
          <button onClick={() => setRun({ isRunning: !isRunning })}>
            {isRunning ? 'Stop' : 'Analyze'}
          </button>
        }
      >
        <ErrorNotice text={error} />
        {analysis ? (
          <Totals analysis={analysis} />
        ) : (
          <p className="muted">
            An analysis reads the whole topic. It counts distinct keys, sizes and records per hour.
          </p>
        )}
      </Card>
      {analysis && <Sizes analysis={analysis} />}
    </>
  )
}

function Totals({ analysis }: { analysis: Analysis }) {
  const { type, scanned, total, records, firstTimestampMs, lastTimestampMs, hours } = analysis
  return (
    <>
      <Details
        details={{
          Read: percent(type === 'done' ? 1 : scanned / (total || 1)),
          Records: count(records),
          Oldest: time(firstTimestampMs),
          Newest: time(lastTimestampMs),
        }}
      />
      <h3>Records per hour</h3>
      <Chart
        label="Records per hour"
        samples={hours.map((hour) => ({ ...hour, atMs: hour.startMs }))}
        lines={{ Records: (hour) => hour.records }}
        format={count}
      />
    </>
  )
}

function Sizes({ analysis }: { analysis: Analysis }) {
  return (
    <Table
      title="Keys and values"
      rows={[
        { part: 'Keys', ...analysis.keys },
        { part: 'Values', ...analysis.values },
      ]}
      columns={(column) => [
        column.text('Part', (row) => row.part),
        column.figure('Null', (row) => row.nulls),
        column.figure('Distinct (estimate)', (row) => row.distinct),
        column.figure('Total', (row) => row.sizeBytes.sum, bytes),
        column.figure(
          'Average',
          (row) => row.sizeBytes.sum / (analysis.records - row.nulls || 1),
          bytes,
        ),
        column.figure('Smallest', (row) => row.sizeBytes.min, bytes),
        column.figure('Median', (row) => row.sizeBytes.p50, bytes),
        column.figure('p95', (row) => row.sizeBytes.p95, bytes),
        column.figure('p99', (row) => row.sizeBytes.p99, bytes),
        column.figure('Largest', (row) => row.sizeBytes.max, bytes),
      ]}
    />
  )
}
