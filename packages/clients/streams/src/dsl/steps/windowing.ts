import { aggregateStream } from '../../operators/aggregates.ts'
import type { Aggregation } from '../../operators/aggregates.ts'
import { timed } from '../../operators/operator.ts'
import type { Operator } from '../../operators/operator.ts'
import { checkFunction } from '../../operators/operator.ts'
import { keepsHeaders, storeView } from '../../operators/table-store.ts'
import type { TableStore, TableView } from '../../operators/table-store.ts'
import { aggregateSessions, sessionView } from '../../operators/windows/session-windows.ts'
import { SlidingAggregation } from '../../operators/windows/sliding-windows.ts'
import { aggregateTimeWindows, windowView } from '../../operators/windows/time-windows.ts'
import type { WindowLayout } from '../../operators/windows/window-layout.ts'
import { customLayout, gridLayout } from '../../operators/windows/window-layout.ts'
import type { Serde } from '../../serdes/serde.ts'
import { Serdes } from '../../serdes/serdes.ts'
import { Stores } from '../../state/stores.ts'
import type { DeferredStore } from '../../topology/blueprint.ts'
import type {
  CustomWindows,
  EmitStrategy,
  SessionWindows,
  SlidingWindows,
  TimeWindows,
  UnlimitedWindows,
} from '../api/options.ts'
import { wholeNumber, keyValueStore, storeOptions } from './materialization.ts'
import type { AnyMaterialized } from './materialization.ts'

export type Windows =
  | TimeWindows
  | SlidingWindows
  | SessionWindows
  | UnlimitedWindows
  | CustomWindows

/** All that differs between aggregations without windows and with each kind of window. */
export interface Windowing {
  readonly kind: 'none' | 'time' | 'unlimited' | 'sliding' | 'session'
  readonly emitsOnClose: boolean
  /** How long after its end a window can change. */
  readonly graceMs?: number
  /** The end of a window belongs to it. */
  readonly includesEnd?: boolean
  store(name: string, options: AnyMaterialized, emitsOnClose: boolean): DeferredStore & TableStore
  operator(aggregation: Aggregation): Operator
  view(store: TableStore): TableView
  keySerde(inner: Serde<unknown> | undefined): Serde<unknown> | undefined
}

export const NO_WINDOWS: Windowing = {
  kind: 'none',
  emitsOnClose: false,
  store: keyValueStore,
  operator: aggregateStream,
  view: storeView,
  keySerde: (inner) => inner,
}

/** The options of each kind of window. The compiler accepts a mixture of them. */
const KINDS = [
  ['sizeMs', 'advanceMs', 'graceMs'],
  ['timeDifferenceMs', 'graceMs'],
  ['inactivityGapMs', 'graceMs'],
  ['windowsFor', 'maxSizeMs', 'graceMs'],
  ['startMs'],
]

/** Throws a RangeError that names the invalid option. */
export function parseWindowing(windows: Windows): Windowing {
  const names = Object.keys(windows)
  if (!KINDS.some((kind) => names.every((name) => kind.includes(name))))
    throw new RangeError(`No kind of window has the options ${names.join(' and ')}`)
  if ('startMs' in windows) {
    const sizeMs = Number.MAX_SAFE_INTEGER - wholeNumber('startMs', windows.startMs)
    return { ...laidOut(gridLayout(windows.startMs, sizeMs, sizeMs), 0), kind: 'unlimited' }
  }
  const graceMs = wholeNumber('graceMs', windows.graceMs ?? 0)
  if ('inactivityGapMs' in windows)
    return sessions(wholeNumber('inactivityGapMs', windows.inactivityGapMs), graceMs)
  if ('windowsFor' in windows) {
    checkFunction(windows.windowsFor, 'option windowsFor')
    return laidOut(
      customLayout(windows.windowsFor, wholeNumber('maxSizeMs', windows.maxSizeMs, 1)),
      graceMs,
    )
  }
  if ('timeDifferenceMs' in windows) {
    const sizeMs = wholeNumber('timeDifferenceMs', windows.timeDifferenceMs)
    return {
      ...inWindowStore(
        { maxSizeMs: sizeMs, endOf: (start) => start + sizeMs },
        graceMs,
        2 * sizeMs + graceMs,
        false,
      ),
      kind: 'sliding',
      includesEnd: true,
      operator: (aggregation) =>
        timed(
          aggregation.emitsOnClose && 'closing',
          (context) => new SlidingAggregation(context, aggregation, sizeMs, graceMs),
        ),
    }
  }
  const sizeMs = wholeNumber('sizeMs', windows.sizeMs, 1)
  const advanceMs = wholeNumber('advanceMs', windows.advanceMs ?? sizeMs, 1)
  if (advanceMs > sizeMs)
    throw new RangeError(`advanceMs must be at most sizeMs (${sizeMs}), not ${advanceMs}`)
  return laidOut(gridLayout(0, sizeMs, advanceMs), graceMs)
}

export function withEmitStrategy(windowing: Windowing, strategy: EmitStrategy): Windowing {
  const emitsOnClose = strategy === 'on-window-close'
  if (!emitsOnClose && strategy !== 'on-window-update')
    throw new RangeError('The emit strategy must be on-window-update or on-window-close')
  if (emitsOnClose && windowing.kind === 'unlimited')
    throw new RangeError('An unlimited window never closes')
  return { ...windowing, emitsOnClose }
}

function laidOut(layout: WindowLayout, graceMs: number): Windowing {
  return {
    ...inWindowStore(layout, graceMs, layout.maxSizeMs + graceMs, true),
    kind: 'time',
    operator: (aggregation) =>
      timed(
        aggregation.emitsOnClose && 'closing',
        aggregateTimeWindows(aggregation, layout, graceMs),
      ),
  }
}

function inWindowStore(
  { maxSizeMs: windowSizeMs, endOf }: Pick<WindowLayout, 'maxSizeMs' | 'endOf'>,
  graceMs: number,
  minRetentionMs: number,
  cachesFinalResults: boolean,
): Omit<Windowing, 'kind' | 'operator'> {
  return {
    emitsOnClose: false,
    graceMs,
    store(name, options, timeOrdered) {
      const retentionMs = wholeNumber(
        'retentionMs',
        options.retentionMs ?? minRetentionMs,
        minRetentionMs,
      )
      const own = {
        windowSizeMs,
        endOf,
        retentionMs,
        timeOrdered,
        ...(timeOrdered && !cachesFinalResults && { caching: false }),
      }
      return {
        name,
        resolve: (settings) =>
          Stores[keepsHeaders(options, settings) ? 'windowWithHeaders' : 'timestampedWindow'](
            name,
            {
              ...storeOptions(options, settings),
              ...own,
            },
          ),
      }
    },
    view: ({ name }) => windowView(name),
    keySerde: (inner = Serdes.string) => Serdes.timeWindowed(inner, endOf),
  }
}

function sessions(gapMs: number, graceMs: number): Windowing {
  return {
    kind: 'session',
    includesEnd: true,
    emitsOnClose: false,
    graceMs: gapMs + graceMs,
    store(name, options, timeOrdered) {
      const retentionMs = wholeNumber(
        'retentionMs',
        options.retentionMs ?? gapMs + graceMs,
        gapMs + graceMs,
      )
      const own = { retentionMs, timeOrdered, ...(timeOrdered && { caching: false }) }
      return {
        name,
        inMemory: options.inMemory,
        resolve(settings) {
          const all = { ...storeOptions(options, settings), ...own }
          return keepsHeaders(options, settings)
            ? Stores.sessionWithHeaders(name, all)
            : Stores.session(name, all)
        },
      }
    },
    operator: (aggregation) =>
      timed(aggregation.emitsOnClose && 'closing', aggregateSessions(aggregation, gapMs, graceMs)),
    view: sessionView,
    keySerde: (inner = Serdes.string) => Serdes.sessionWindowed(inner),
  }
}
