// Only `chart.tsx` imports this file, and only on demand.
import uPlot from 'uplot'

import { byteRate, duration, time, timeZone } from '../text/figures.ts'

interface PlotOptions {
  lineCount: number
  format: (value: number) => string
  /** Gets the index of the sample at the pointer, or Infinity. */
  onPoint: (index: number) => void
}

export interface Plot {
  show(timesMs: number[], lines: (number | null)[][]): void
  point(index: number): void
  destroy(): void
}

const HEIGHT = 170
const MINUTE_MS = 60_000
const DAY_MS = 86_400_000
/** The distances of the labels, where powers of ten would not be round. */
const STEPS = new Map<unknown, number[]>([
  [
    duration,
    [
      [1, 10, 100, 500, 1000, 2000, 5000, 10_000, 30_000],
      [1, 2, 5, 10, 30, 60, 120, 360, 720].map((minutes) => minutes * MINUTE_MS),
      [1, 2, 5, 10, 50, 100, 500, 1000, 10_000].map((days) => days * DAY_MS),
    ].flat(),
  ],
  [byteRate, Array.from({ length: 40 }, (_, power) => 2 ** power)],
])
/** The second line is also dashed, for those who do not see the difference of the colors. */
const LINES = [
  { color: 'accent', dash: [] },
  { color: 'note', dash: [6, 4] },
]

export function mountPlot(host: HTMLElement, { lineCount, format, onPoint }: PlotOptions): Plot {
  /** A canvas does not resolve the variables of CSS. */
  const colorOf = (name: string) => (): string => {
    host.style.color = `var(--${name})`
    return getComputedStyle(host).color
  }
  const steps = STEPS.get(format)
  const axis = {
    stroke: colorOf('muted'),
    font: '11px Inter, system-ui, sans-serif',
    ticks: { show: false },
    grid: { stroke: colorOf('line'), width: 1 },
  }
  const lines = LINES.slice(0, lineCount).map(({ color, dash }): uPlot.Series => ({
    stroke: colorOf(color),
    width: 2,
    dash,
    ...(lineCount === 1 && { fill: () => colorOf(color)().replace(')', ', 0.12)') }),
    points: { show: (_plot, _series, first, last) => last - first < 3, fill: colorOf(color) },
  }))
  const plot = new uPlot(
    {
      width: host.clientWidth,
      height: HEIGHT,
      padding: [8, 24, 0, 0],
      ms: 1,
      tzDate: (ms) => (timeZone.isUtc ? uPlot.tzDate(new Date(ms), 'Etc/UTC') : new Date(ms)),
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false } },
      scales: {
        x: { range: ({ data }) => timeRange(data[0]) },
        y: { range: (_plot, _min, max) => [0, Math.max(2, 1.1 * max)] },
      },
      axes: [
        { ...axis, size: 24, space: spaceOfTimes, grid: { show: false }, values: timeLabels },
        {
          ...axis,
          size: widthOfLabels,
          space: 30,
          ...(steps && { incrs: steps }),
          values: (_plot, splits) => withoutRepeats(splits.map(format)),
        },
      ],
      series: [{}, ...lines],
      hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? Infinity)] },
    },
    [[], ...lines.map(() => [])],
    host,
  )
  const stopWatching = watch(host, () => plot.setSize({ width: host.clientWidth, height: HEIGHT }))
  return {
    show: (timesMs, values) => plot.setData([timesMs, ...values]),
    point: (index) =>
      plot.setCursor({ left: plot.valToPos(plot.data[0][index] ?? 0, 'x'), top: 0 }),
    destroy() {
      stopWatching()
      plot.destroy()
    },
  }
}

/** At least a minute, also for a single sample. */
function timeRange(timesMs: ArrayLike<number>): [number, number] {
  const lastMs = timesMs[timesMs.length - 1] ?? 0
  return [Math.min(timesMs[0] ?? 0, lastMs - MINUTE_MS), lastMs]
}

/** With more space, a narrow chart of a few minutes would have no label. */
function spaceOfTimes(_plot: uPlot, _axis: number, fromMs: number, toMs: number): number {
  return toMs - fromMs >= DAY_MS ? 90 : 56
}

/** With the date if they span a day, and with seconds if they need them. */
function timeLabels(_plot: uPlot, splits: number[]): string[] {
  const start = (splits.at(-1) ?? 0) - (splits[0] ?? 0) >= DAY_MS ? 5 : 11
  const end = splits.every((ms) => ms % MINUTE_MS === 0) ? 16 : 19
  return splits.map((ms) => time(ms).slice(start, end))
}

function widthOfLabels(_plot: uPlot, labels: (string | null)[] | null): number {
  return 12 + 7 * Math.max(1, ...(labels ?? []).map((label) => label?.length ?? 0))
}

/** A count has no fractions, so 0.5 would be labelled like 1. */
function withoutRepeats(labels: string[]): (string | null)[] {
  return labels.map((label, index) => (label === labels[index + 1] ? null : label))
}

/** Calls `redraw` when the width or the theme changes. Returns the function that ends this. */
function watch(host: HTMLElement, redraw: () => void): () => void {
  const scheme = matchMedia('(prefers-color-scheme: dark)')
  const [size, theme] = [new ResizeObserver(redraw), new MutationObserver(redraw)]
  size.observe(host)
  theme.observe(document.documentElement, { attributeFilter: ['data-theme'] })
  scheme.addEventListener('change', redraw)
  return () => {
    size.disconnect()
    theme.disconnect()
    scheme.removeEventListener('change', redraw)
  }
}
