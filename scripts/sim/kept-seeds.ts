import { appendFileSync, readFileSync } from 'node:fs'

const FILE = new URL('./kept-seeds.txt', import.meta.url)

/** Well below the timeout of a test, since a seed runs longer once it passes. */
export const MAX_KEPT_SEED_MS = 20_000

/** A seed that has failed once. */
export interface KeptSeed {
  /** The scenario's file, relative to the repository. */
  readonly file: string
  readonly seed: number
  readonly failure: string
}

export function keptSeeds(): KeptSeed[] {
  const lines = readFileSync(FILE, 'utf8').matchAll(/^(\S+) (\d+) (.*)$/gm)
  return Array.from(lines, ([, file = '', seed, failure = '']) => ({
    file,
    seed: Number(seed),
    failure,
  }))
}

/** Adds a seed to those that the tests repeat, unless it is there. */
export function keepSeed({ file, seed, failure }: KeptSeed): void {
  if (keptSeeds().some((kept) => kept.file === file && kept.seed === seed)) return
  appendFileSync(FILE, `${file} ${seed} ${failure}\n`)
}
