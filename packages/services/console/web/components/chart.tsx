import { useEffect, useRef, useState } from 'react'
import type { KeyboardEvent } from 'react'

import { time } from '../text/figures.ts'
import { Card } from './page.tsx'
import type { Plot } from './plot.ts'

interface ChartProps<Sample> {
  label: string
  /** The oldest first. */
  samples: readonly Sample[]
  /** One or two lines, by their names. Null is a gap. */
  lines: Record<string, (sample: Sample) => number | null>
  format: (value: number | null) => string
}

/**
 * Figures over time. It is a slider over its samples, so the pointer, the arrow keys and screen
 * readers all reach each value.
 */
export function Chart<Sample extends { atMs: number }>(props: ChartProps<Sample>) {
  const { samples, lines } = props
  const isEmpty = samples.every((sample) =>
    Object.values(lines).every((line) => line(sample) === null),
  )
  return isEmpty ? <p className="empty">There are no samples yet.</p> : <Drawing {...props} />
}

export function ChartCard<Sample extends { atMs: number }>(props: ChartProps<Sample>) {
  return (
    <Card title={props.label}>
      <Chart {...props} />
    </Card>
  )
}

function Drawing<Sample extends { atMs: number }>({
  label,
  samples,
  lines,
  format,
}: ChartProps<Sample>) {
  const [chosen, setChosen] = useState(Infinity)
  const [plot, setPlot] = useState<Plot>()
  const host = useRef<HTMLDivElement>(null)
  const lineCount = Object.keys(lines).length
  useEffect(() => {
    const mounting = import('./plot.ts').then(({ mountPlot }) =>
      host.current ? mountPlot(host.current, { lineCount, format, onPoint: setChosen }) : undefined,
    )
    void mounting.then(setPlot)
    return () => void mounting.then((mounted) => mounted?.destroy())
  }, [lineCount, format])
  useEffect(() => {
    const values = Object.values(lines).map((line) => samples.map(line))
    plot?.show(
      samples.map(({ atMs }) => atMs),
      values,
    )
  })

  const index = Math.max(0, Math.min(chosen, samples.length - 1))
  const current = samples[index]
  const figures = Object.entries(lines).map(([name, line]) => ({
    name: lineCount > 1 ? name : '',
    text: format(current ? line(current) : null),
  }))
  const when = `at ${time(current?.atMs)}`
  const step = (event: KeyboardEvent): void => {
    const next = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: Infinity }[event.key]
    if (next === undefined) return
    event.preventDefault()
    setChosen(next)
    plot?.point(Math.max(0, Math.min(next, samples.length - 1)))
  }
  return (
    <div className="chart">
      <p>
        {figures.map(({ name, text }) => (
          <span key={name} className={name && 'legend'}>
            {name} <strong>{text}</strong>{' '}
          </span>
        ))}
        {when}
      </p>
      <div
        ref={host}
        role="slider"
        tabIndex={0}
        aria-busy={plot === undefined}
        aria-label={label}
        aria-valuemax={samples.length - 1}
        aria-valuenow={index}
        aria-valuetext={[...figures.map(({ name, text }) => `${name} ${text}`), when]
          .join(' ')
          .trim()}
        onKeyDown={step}
      />
    </div>
  )
}
