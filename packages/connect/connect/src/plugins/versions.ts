import { ConfigException } from '@samsa/config/value'

/** Orders versions by their numbers. A pre-release such as `1.2.0-rc1` comes before `1.2`. */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [parseVersion(a), parseVersion(b)]
  const compare = (x: string, y: string): number => x.localeCompare(y, 'en', { numeric: true })
  return (
    compare(left.release, right.release) ||
    Number(left.suffix === '') - Number(right.suffix === '') ||
    compare(left.suffix, right.suffix)
  )
}

function parseVersion(version: string): { release: string; suffix: string } {
  const [release = '', ...rest] = version.trim().split('-')
  return { release: release.replace(/(\.0)+$/, ''), suffix: rest.join('-') }
}

export interface VersionRange {
  readonly text: string
  includes(version: string): boolean
}

/**
 * Parses `*.plugin.version` (KIP-891): `latest`, one version, or Maven's ranges such as `[1.2,2)`.
 * Throws a ConfigException.
 */
export function parseVersionRange(given = 'latest'): VersionRange {
  const trimmed = given.trim()
  if (trimmed === 'latest') return { text: trimmed, includes: () => true }
  const text = /^[[(]/.test(trimmed) ? trimmed : `[${trimmed},${trimmed}]`
  const ranges = text.split(/(?<=[\])]),/).map((range) => {
    const [, opening, low = '', high = low, closing] =
      /^([[(])([^,]*)(?:,([^,]*))?([\])])$/.exec(range.replaceAll(' ', '')) ?? []
    if (opening === undefined) throw new ConfigException(`Unbounded range: ${trimmed}`)
    return (version: string): boolean =>
      (low === '' || compareVersions(version, low) >= Number(opening === '(')) &&
      (high === '' || compareVersions(high, version) >= Number(closing === ')'))
  })
  return { text, includes: (version) => ranges.some((includes) => includes(version)) }
}
