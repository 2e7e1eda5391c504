import type { ReactNode } from 'react'

import type { Section } from '../data/address.ts'
import { atMost, count } from '../text/figures.ts'
import { NameLink } from './page.tsx'
import { State } from './status.tsx'

export interface Column<Row> {
  title: string
  /** For sorting, filtering and CSV. It is also shown, unless there is a `cell`. */
  value?: (row: Row) => string | number | null | undefined
  cell?: (row: Row) => ReactNode
  /** Only `prose` wraps. */
  kind?: 'figure' | 'prose' | 'actions'
}

/** Makes the usual columns. */
export interface ColumnKinds<Row> {
  text(title: string, value: (row: Row) => string | number | null | undefined): Column<Row>
  prose(title: string, value: (row: Row) => string | null | undefined): Column<Row>
  state(title: string, value: (row: Row) => string): Column<Row>
  figure(
    title: string,
    value: (row: Row) => number | null | undefined,
    format?: typeof count,
  ): Column<Row>
  link(title: string, section: Section, value: (row: Row) => string): Column<Row>
  actions(cell: (row: Row) => ReactNode): Column<Row>
}

/** The function lets TypeScript infer the type of the rows in each column. */
export type Columns<Row> = Column<Row>[] | ((column: ColumnKinds<Row>) => Column<Row>[])

export function buildColumns<Row>(columns: Columns<Row>): Column<Row>[] {
  if (Array.isArray(columns)) return columns
  return columns({
    text: (title, value) => ({ title, value }),
    prose: (title, value) => ({ title, value, kind: 'prose' }),
    state: (title, value) => ({ title, value, cell: (row) => <State state={value(row)} /> }),
    figure: (title, value, format = count) => ({
      title,
      value,
      cell: (row) => format(value(row)),
      kind: 'figure',
    }),
    link: (title, section, value) => ({
      title,
      value,
      cell: (row) => <NameLink section={section} name={value(row)} />,
    }),
    actions: (cell) => ({ title: 'Actions', cell, kind: 'actions' }),
  })
}

/** A number of records, which may be an upper bound. */
export function countColumn<Row extends { isUpperBound: boolean }>(
  title: string,
  value: (row: Row) => number | null,
): Column<Row> {
  return { title, value, cell: (row) => atMost(value(row), row.isUpperBound), kind: 'figure' }
}
