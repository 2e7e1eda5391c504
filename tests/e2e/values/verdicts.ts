// Compares the cells with the list of exceptions.
import type { Cell } from './cells.ts'
import { EXCEPTIONS } from './exceptions.ts'
import type { Exception } from './exceptions.ts'

export function findProblems(cells: readonly Cell[]): string[] {
  return summarize(cells.filter((cell) => !isAsExpected(cell, exceptionFor(cell))))
}

export function findUnusedExceptions(cells: readonly Cell[]): Exception[] {
  const used = new Set(cells.map(exceptionFor))
  return EXCEPTIONS.filter((exception) => !used.has(exception))
}

function exceptionFor(cell: Cell): Exception | undefined {
  return EXCEPTIONS.find((exception) => covers(exception, cell))
}

function covers(
  { topics, writers, readers, values: texts }: Exception,
  { topic, row, reader }: Cell,
): boolean {
  return (
    (readers ?? ['none']).includes(reader) &&
    (writers?.includes(row.writer) ?? true) &&
    (topics?.test(topic.name) ?? true) &&
    (texts?.test(`${row.field.name} ${row.text}`) ?? true)
  )
}

function isAsExpected({ row, error, changed }: Cell, exception: Exception | undefined): boolean {
  if (exception === undefined) return error === undefined && changed === undefined
  if ('becomes' in exception)
    return error === undefined && exception.becomes.test(changed ?? row.text)
  const namesField =
    exception.values === undefined ||
    new RegExp(`${row.field.name}\\b(?!":[^ ])`, 'i').test(error ?? '')
  return error !== undefined && namesField && exception.error.test(error)
}

/** A line for each outcome, with the cells that have it. */
function summarize(cells: readonly Cell[]): string[] {
  const outcome = ({ error, changed, row }: Cell): string =>
    error?.replaceAll(/(offset |id":)\d+/g, '$1N') ??
    `${changed?.includes('for null') ? 'a record' : row.field.name} ${changed === undefined ? 'arrives, despite its exception' : `gives ${changed}`}`
  return Array.from(Map.groupBy(cells, outcome), ([text, some]) => {
    const names = (name: (cell: Cell) => string): string =>
      [...new Set(some.map(name))].slice(0, 12).join()
    const texts = names(({ row }) => JSON.stringify(row.text)).slice(0, 70)
    return `${names(({ topic }) => topic.name)}: ${names(({ row }) => row.writer)} > ${names(({ reader }) => reader)}: ${texts}: ${text.slice(0, 400)}`
  })
}
