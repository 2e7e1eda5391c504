// The mappings of PostgreSQL's geometric types, and of those of PostGIS and pgvector.
import { Schema, Struct } from '@samsa/connect'
import type { StructSchema } from '@samsa/connect'
import { inJavaOrder } from '@samsa/stdx'
import type { ColumnType } from '../table.ts'
import {
  EMPTY_GEOMETRY,
  geographySchema,
  geometrySchema,
  buildPoint,
  pointSchema,
  encodeWkb,
} from '../types/geometry.ts'
import { columnType, lossy, named } from '../types/scalars.ts'
import { numbersOf } from './text.ts'

const double = Schema.float64()
const circle = Schema.struct(
  { center: pointSchema, radius: double },
  named('data.geometry.Circle', { doc: 'Geometry (CIRCLE)', optional: true }),
)
const line = Schema.struct(
  { a: double, b: double, c: double },
  named('data.geometry.Line', { doc: 'Geometry (LINE)', optional: true }),
)

function shape(type: string, zero: string, encode: (coordinates: number[]) => Buffer): ColumnType {
  const extensions = (text: string): Record<string, string> => {
    if (type === 'path') return { type, closed: `${text.startsWith('(')}` }
    // WKB repeats the first point of each ring, and this polygon does so itself.
    return type === 'polygon' && isClosed(numbersOf(text)) ? { type, closed: 'true' } : { type }
  }
  // PostGIS has the same schema. Without the name of the type, a sink could only tell by a value.
  const parameters = { '__debezium.source.column.type': type.toUpperCase() }
  const schema = { ...geometrySchema, parameters }
  return columnType(
    schema,
    (text) => new Struct(schema, [encode(numbersOf(text)), null, extensions(text)]),
    zero,
  )
}

function isClosed(coordinates: readonly number[]): boolean {
  return coordinates[0] === coordinates.at(-2) && coordinates[1] === coordinates.at(-1)
}

function ring(coordinates: number[]): Buffer {
  return encodeWkb(
    'polygon',
    isClosed(coordinates) ? coordinates : [...coordinates, ...coordinates.slice(0, 2)],
  )
}

/** PostGIS prints extended WKB, in which a flag announces the reference system. */
function postgis(schema: StructSchema): ColumnType {
  const parse = (text: string): Struct => {
    const wkb = Buffer.from(text, 'hex')
    const read = (at: number): number => (wkb[0] === 1 ? wkb.readInt32LE(at) : wkb.readInt32BE(at))
    return Struct.of(schema, { wkb, srid: read(1) & 0x2000_0000 ? read(5) : null })
  }
  return columnType(schema, parse, EMPTY_GEOMETRY)
}

const sparseVector = Schema.struct(
  { dimensions: Schema.int16(), vector: Schema.map(Schema.int16(), double) },
  named('data.SparseDoubleVector', { doc: 'Sparse double vector' }),
)

/** `{1:0.5,7:2}/9`. The entries get the order in which Debezium writes them. */
function parseSparseVector(text: string): Struct {
  const entries = Array.from(
    text.matchAll(/(\d+):([^,}]+)/g),
    ([, index, value]) => [Number(index), Number(value)] as const,
  )
  const vector = new Map(inJavaOrder(entries, ([index]) => index))
  return new Struct(sparseVector, [Number(text.split('/')[1]), vector])
}

export const shapeTypes: Readonly<Record<string, ColumnType>> = {
  point: columnType(pointSchema, (text) => buildPoint(numbersOf(text))),
  circle: columnType(
    circle,
    (text) => new Struct(circle, [buildPoint(numbersOf(text)), numbersOf(text)[2] ?? 0]),
  ),
  line: columnType(line, (text) => new Struct(line, numbersOf(text)), '0,1,0'),
  box: shape('box', '0,0,1,1', ([x1 = 0, y1 = 0, x2 = 0, y2 = 0]) =>
    encodeWkb('polygon', [x1, y1, x1, y2, x2, y2, x2, y1, x1, y1]),
  ),
  lseg: shape('lseg', '0,0,1,0', (coordinates) => encodeWkb('line', coordinates)),
  path: shape('path', '0,0,1,0', (coordinates) => encodeWkb('line', coordinates)),
  polygon: shape('polygon', '0,0,1,0,0,1', ring),
  geometry: postgis(geometrySchema),
  geography: postgis(geographySchema),
  vector: columnType(Schema.array(double, named('data.DoubleVector')), numbersOf, ''),
  sparsevec: lossy(columnType(sparseVector, parseSparseVector, '{}/0'), (text) =>
    Number(text.split('/')[1]) > 32_767 ? 'a vector with more than 32767 dimensions' : undefined,
  ),
  halfvec: columnType(
    Schema.array(Schema.float32(), named('data.FloatVector')),
    (text) => numbersOf(text).map(Math.fround),
    '',
  ),
}
