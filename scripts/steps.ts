import { run } from './command.ts'

/** A name, a program and its arguments. */
export type Step = readonly [name: string, program: string, args: readonly string[]]

/**
 * Runs all steps, also after a failure, and prints how long each took. Returns those that failed.
 */
export async function runSteps(steps: readonly Step[]): Promise<string[]> {
  const failed: string[] = []
  const times: string[] = []
  for (const [name, program, args] of steps) {
    console.log(`\n== ${name}`)
    const start = performance.now()
    const code = await run(program, args)
    times.push(
      `${name} ${((performance.now() - start) / 1000).toFixed(1)} s${code === 0 ? '' : ' FAILED'}`,
    )
    if (code !== 0) failed.push(name)
  }
  console.log(`\n== ${times.join(', ')}`)
  if (failed.length > 0) console.log(`== FAILED: ${failed.join(', ')}; see above`)
  return failed
}
