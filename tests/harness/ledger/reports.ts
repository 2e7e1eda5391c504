// Reads the output of the commands as their user would. What is not found here allows no difference.
import { present, sumOf } from '@samsa/stdx'
import type { Report, ReportedRange } from './audit.ts'
import type { TaggedRecord } from './names.ts'

type Bytes = string | { readonly base64: string } | null

export function parsePromotion(output: string): Report {
  const found = output.slice(output.indexOf('Promoted')).matchAll(/would get (\d+) finished/g)
  return { finishedJobs: sumOf(found, ([, count]) => Number(count)) }
}

/** `offsets` are those of the stopped source connector, as JSON. */
export function parseFailover(output: string, offsets: string): Report {
  const rows = output.matchAll(/^(\S+) +(\S+) +(\d+) +(\d+) +(\d+|end) +(repeated|missing)$/gm)
  const ranges = Array.from(rows, ([, group = '', topic = '', partition, first, last, kind]) => ({
    ...{ group, topic, partition: Number(partition), first: Number(first) },
    last: last === 'end' ? Infinity : Number(last),
    kind: kind as ReportedRange['kind'],
  }))
  const running = /were running at the source.*: (.*)\./.exec(output)?.[1]
  return {
    ranges,
    applications: running?.split(/, | and /) ?? [],
    sourcePosition: Number(/"position":(\d+)/.exec(offsets)?.[1] ?? 0),
    hasUnknownRanges: output.includes('Where some groups continue is not known'),
  }
}

export function parseRestore(
  saved: string,
  output: string,
  settled: NonNullable<Report['backup']>['settled'],
): Report {
  const [, time = ''] = present([...saved.matchAll(/The run (\S+)/g)].at(-1), 'a run has ended')
  const rows = output.matchAll(
    /group (\S+) has committed.* offsets (\d+) to (\d+) of (\S+)-(\d+) /g,
  )
  const ranges = Array.from(rows, ([, group = '', first, last, topic = '', partition]) => ({
    ...{ group, topic, partition: Number(partition), first: Number(first), last: Number(last) },
    kind: 'repeated' as const,
  }))
  const twice = output.matchAll(/The application (\S+) may count records twice/g)
  const applications = Array.from(twice, ([, group = '']) => group)
  return { ranges, applications, backup: { runMs: Date.parse(time), settled } }
}

export function parseExport(output: string): (TaggedRecord & { readonly topic: string })[] {
  const bytesOf = (bytes: Bytes): Buffer | string | null =>
    typeof bytes === 'object' && bytes !== null ? Buffer.from(bytes.base64, 'base64') : bytes
  return (output.match(/^{"topic".*/gm) ?? []).map((line) => {
    const record: { topic: string; value: Bytes; headers: [string, Bytes][] } = JSON.parse(line)
    const headers = record.headers.map(([, value]) => ({ value: bytesOf(value) }))
    return { topic: record.topic, value: bytesOf(record.value), headers }
  })
}
