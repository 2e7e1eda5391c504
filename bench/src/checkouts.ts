import { median } from './table.ts'

type Figures = Record<string, number>

/**
 * Measures this checkout and, if there is one, the other, in the order A B B A and so on. Prints
 * the medians and their ratios. `measure` gets undefined for this checkout.
 */
export async function compareCheckouts(
  other: string | undefined,
  rounds: number,
  measure: (checkout: string | undefined) => Promise<Figures>,
): Promise<void> {
  const sides = other === undefined ? [undefined] : [other, undefined]
  const runs: { checkout: string | undefined; figures: Figures }[] = []
  for (let round = 0; round < rounds; round++)
    for (const checkout of round % 2 === 0 ? sides : sides.toReversed())
      runs.push({ checkout, figures: await measure(checkout) })
  const rounded = (value: number): number => Number(value.toPrecision(3))
  const rows = Object.keys(runs[0]?.figures ?? {}).map((name) => {
    const [here = NaN, there = NaN] = [undefined, other].map((side) =>
      median(
        runs.filter(({ checkout }) => checkout === side).map(({ figures }) => figures[name] ?? NaN),
      ),
    )
    const compared = other && { 'the other': rounded(there), ratio: rounded(here / there) }
    return [name, { 'this checkout': rounded(here), ...compared }]
  })
  console.table(Object.fromEntries(rows))
}
