import { appendFileSync, existsSync, readFileSync } from 'node:fs'

/** The steps of a long check that have passed, one on each line of a file. */
export class PassedSteps {
  readonly #file: string
  readonly #earlier: readonly string[]

  constructor(file: string) {
    this.#file = file
    this.#earlier = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []
  }

  /** Runs the step unless it has passed in an earlier run, and prints a line if it passes. */
  async once(name: string, step: () => Promise<void>): Promise<void> {
    if (this.#earlier.includes(name)) return console.log(`ok      ${name} (earlier)`)
    const startMs = Date.now()
    await step()
    appendFileSync(this.#file, `${name}\n`)
    console.log(`ok      ${name} (${Math.round((Date.now() - startMs) / 1000)} s)`)
  }
}
