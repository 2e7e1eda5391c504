export function hasCollisionCharacters(name: string): boolean {
  return name.includes('_') || name.includes('.')
}

/** Topics with the same result have metrics with the same names. */
export function unifyCollisionCharacters(name: string): string {
  return name.replaceAll('.', '_')
}
