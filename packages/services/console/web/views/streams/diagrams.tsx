import { sumOf } from '@samsa/stdx'
import { useId, useMemo } from 'react'
import { Link } from 'react-router'

import { pathTo } from '../../data/address.ts'
import type { Subtopology } from '../../data/api.ts'
import { Card } from '../../components/page.tsx'
import { Table } from '../../components/table.tsx'
import { count, counted, rate } from '../../text/figures.ts'
import { draw, LINE_HEIGHT } from './layout.ts'
import type { Box } from './layout.ts'

interface PartitionLag {
  topic: string
  lag: number | null
  readPerSecond?: number | null
}

export function Diagrams({
  subtopologies,
  partitions,
}: {
  subtopologies: Subtopology[]
  partitions: readonly PartitionLag[]
}) {
  return (
    <div className="diagrams">
      {subtopologies.map((subtopology) => (
        <Card
          key={subtopology.id}
          title={`${subtopology.isGlobal ? 'Global store' : 'Subtopology'} ${subtopology.id}`}
          actions={
            subtopology.tasks.length > 0 && (
              <small>{counted(subtopology.tasks.length, 'task')}</small>
            )
          }
        >
          <Diagram subtopology={subtopology} partitions={partitions} />
        </Card>
      ))}
    </div>
  )
}

/** The arrows move while the subtopology reads records. */
function Diagram({
  subtopology: { id, nodes },
  partitions,
}: {
  subtopology: Subtopology
  partitions: readonly PartitionLag[]
}) {
  const { width, height, boxes, arrows } = useMemo(() => draw(nodes), [nodes])
  const markerId = useId()
  const sources = nodes.flatMap(({ kind, topics }) => (kind === 'source' ? topics : []))
  const isFlowing = partitions.some(
    ({ topic, readPerSecond }) => sources.includes(topic) && (readPerSecond ?? 0) > 0,
  )
  return (
    <div
      className="scroller"
      role="group"
      aria-label={`Diagram of subtopology ${id}. The table of processors has the same contents.`}
      tabIndex={0}
    >
      <svg
        className={isFlowing ? 'topology flowing' : 'topology'}
        viewBox={`0 0 ${width} ${height}`}
        style={{ width, minWidth: 0.7 * width }}
      >
        <marker id={markerId} markerWidth={6} markerHeight={8} refX={5} refY={4} orient="auto">
          <path d="m1 1 4 3-4 3" />
        </marker>
        {arrows.map((points, index) => (
          <polyline
            key={index}
            points={points.map(({ x, y }) => `${x},${y}`).join(' ')}
            markerEnd={`url(#${markerId})`}
          />
        ))}
        {boxes.map((box) =>
          box.kind === 'topic' ? (
            <Link key={box.id} to={pathTo('topics', box.name)}>
              <Shape
                box={box}
                caption={formatCaption(partitions.filter(({ topic }) => topic === box.name))}
              />
            </Link>
          ) : (
            <Shape
              key={box.id}
              box={box}
              caption={
                box.recordsPerSecond === undefined
                  ? box.kind
                  : `${box.kind} · ${rate(box.recordsPerSecond)}`
              }
            />
          ),
        )}
      </svg>
    </div>
  )
}

function formatCaption(partitions: readonly PartitionLag[]): string {
  if (partitions.length === 0) return 'topic'
  const total = (figure: 'lag' | 'readPerSecond'): number =>
    sumOf(partitions, (partition) => partition[figure] ?? 0)
  const hasRates = partitions.some(({ readPerSecond }) => typeof readPerSecond === 'number')
  return `${hasRates ? `${rate(total('readPerSecond'))} · ` : ''}lag ${count(total('lag'))}`
}

function Shape({
  box: { kind, name, stores, x, y, width, height },
  caption,
}: {
  box: Box
  caption: string
}) {
  return (
    <g className={kind} transform={`translate(${x} ${y - height / 2})`}>
      <rect x={-width / 2} width={width} height={height} rx={kind === 'topic' ? height / 2 : 6} />
      <text y={LINE_HEIGHT + 2}>{name}</text>
      <text y={2 * LINE_HEIGHT + 2}>{caption}</text>
      {stores.map((store, index) => (
        <text key={store} className="store" y={(3 + index) * LINE_HEIGHT + 2}>
          store {store}
        </text>
      ))}
    </g>
  )
}

/** The contents of the diagrams, for screen readers. */
export function Processors({ subtopologies }: { subtopologies: Subtopology[] }) {
  return (
    <Table
      title="Processors"
      rows={subtopologies.flatMap(({ nodes }) => nodes)}
      columns={(column) => [
        column.text('Name', (row) => row.name),
        column.text('Kind', (row) => row.kind),
        column.figure('Records', (row) => row.recordsPerSecond, rate),
        column.prose('Topics and stores', (row) => [...row.topics, ...row.stores].join(', ')),
        column.prose('Forwards to', (row) => row.successors.join(', ')),
      ]}
    />
  )
}
