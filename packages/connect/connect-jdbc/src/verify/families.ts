// Which spellings of a value are equal, by the type of its column.
import type { Reading, ValueFamily } from '@samsa/connect'

/** The first match counts. Booleans are numbers, because MySQL and SQLite store them so. */
const FAMILIES = [
  ['json', /\[\]$|^(jsonb?|hstore|vector|halfvec)\b/],
  ['float32', /^float4\b/],
  ['float64', /^(float8|double)\b/],
  ['number', /^((tiny|small|medium|big)?int(eger|\d)?|bool(ean)?|dec(imal)?|numeric)\b/],
  ['number', /^(money|oid|year|real|float\d?)\b/],
  ['bytes', /^(bytea|(var)?binary|\w*blob)\b/],
  ['bits', /^bit\b/],
  ['timestamp', /^(date|datetime|timestamp)\b/],
  ['time', /^time\b/],
  ['interval', /^interval\b/],
  ['geometry', /^(geo(metry|graphy|m(etry)?collection)|(multi)?(point|linestring|polygon))\b/],
  ['char', /^(char(acter)?|bpchar)($|\()/],
] as const
const SHAPE = /^(point|line|lseg|box|path|polygon|circle|sparsevec(\(\d+\))?)$/

export function familyOf(product: string, type: string): ValueFamily {
  const isSingle = product === 'postgresql' ? type === 'real' : /^float\b/.test(type)
  if (isSingle && product !== 'sqlite') return 'float32'
  // PostgreSQL's own shapes have nothing in common with those of PostGIS and MySQL.
  if (product === 'postgresql' && SHAPE.test(type)) return 'shape'
  return FAMILIES.find(([, pattern]) => pattern.test(type))?.[0] ?? 'text'
}

export function readingOf(product: string, type: string): Reading {
  const digits = Number(/\((\d)\)/.exec(type)?.[1] ?? (product === 'postgresql' ? 6 : 0))
  if (type.endsWith('[]'))
    return { family: 'json', items: familyOf(product, type.slice(0, -2)), digits }
  if (/^(vector|halfvec)\b/.test(type)) return { family: 'json', items: 'float32' }
  return { family: familyOf(product, type), digits }
}
