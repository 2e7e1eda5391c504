// Debezium's structs for shapes, which hold Well-Known Binary (WKB).

interface Shape {
  readonly wkb?: Uint8Array | null
  readonly srid?: number | null
  readonly extensions?: readonly { readonly key: string; readonly value: string }[] | null
  readonly x?: number
  readonly y?: number
  readonly center?: Shape
  readonly radius?: number
  readonly dimensions?: number
  readonly vector?: readonly { readonly key: number; readonly value: number }[]
}

/** The flags of PostGIS's extended WKB. */
const [HAS_Z, HAS_M, HAS_SRID] = [0x8000_0000, 0x4000_0000, 0x2000_0000]
const [POINT, LINE, POLYGON, ARCS, TRIANGLE] = [1, 2, 3, 8, 17]

/** Returns the ISO form of little-endian WKB, and its coordinates. */
function parseWkb(wkb: Uint8Array): { iso: Buffer; coordinates: number[] } {
  const bytes = Buffer.from(wkb)
  const parts: Buffer[] = []
  const coordinates: number[] = []
  let at = 0
  const take = (length: number): Buffer =>
    parts[parts.push(bytes.subarray(at, (at += length))) - 1]!
  const repeat = (read: () => void): void => {
    for (let count = take(4).readUInt32LE(); count > 0; count--) read()
  }
  const geometry = (): void => {
    const header = take(5)
    const flags = header.readUInt32LE(1)
    const code = (flags & 0xffff) + (flags & HAS_Z ? 1000 : 0) + (flags & HAS_M ? 2000 : 0)
    header.writeUInt32LE(code, 1)
    if (flags & HAS_SRID) at += 4
    const width = 2 + Math.ceil(Math.floor(code / 1000) / 2)
    const point = (): void => {
      const numbers = take(8 * width)
      for (let index = 0; index < width; index++) coordinates.push(numbers.readDoubleLE(8 * index))
    }
    const kind = code % 1000
    if (kind === POINT) point()
    else if (kind === LINE || kind === ARCS) repeat(point)
    else repeat(kind === POLYGON || kind === TRIANGLE ? () => repeat(point) : geometry)
  }
  geometry()
  return { iso: Buffer.concat(parts), coordinates }
}

/** A value of PostGIS or MySQL, as the reader of databases selects it. */
export function geometryText({ wkb, srid }: Shape): string {
  return `${srid ?? 0}:${wkb ? parseWkb(wkb).iso.toString('hex') : ''}`
}

/** The numbers of one of PostgreSQL's own shapes, or of a sparse vector, in their order there. */
export function shapeText(shape: Shape): string {
  const { x, y, center, radius, wkb, vector, dimensions } = shape
  if (x !== undefined) return `${x},${y}`
  if (center) return `${shapeText(center)},${radius}`
  if (vector) {
    const entries = vector.toSorted((left, right) => left.key - right.key)
    return [...entries.flatMap(({ key, value }) => [key, value]), dimensions].join()
  }
  if (!wkb) return Object.values(shape).join()
  const { coordinates } = parseWkb(wkb)
  const { type, closed } = Object.fromEntries(
    shape.extensions?.map(({ key, value }) => [key, value]) ?? [],
  )
  if (type === 'box') return [0, 1, 4, 5].map((index) => coordinates[index]).join()
  // WKB repeats the first point of a ring.
  if (type === 'polygon') return coordinates.slice(0, closed === 'true' ? undefined : -2).join()
  return `${closed === 'true' ? '' : '['}${coordinates.join()}`
}
