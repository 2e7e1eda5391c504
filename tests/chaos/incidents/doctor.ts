// What the operator's tools say about an incident.
import { sleep } from '../../harness/children.ts'
import type { Host } from '../../harness/lab/host.ts'
import type { Lab } from '../../harness/lab/lab.ts'
import type { Transcript } from '../../harness/suite.ts'

const LIMIT_MS = 30_000

export interface DoctorRun {
  /** The operator's by default. */
  host?: Host
  /** By default `-b` with all brokers. */
  args?: readonly string[]
  /** The incident has ended, so its cause may be a note that leaves the exit code at 0. */
  isOver?: boolean
}

/**
 * Call it when the incident has begun. Checks that `samsa doctor` fails and prints `cause` within
 * 30 seconds, and returns its output.
 */
export async function checkDoctorNames(
  lab: Lab,
  log: Transcript,
  cause: RegExp,
  { host = lab.operator, args = ['-b', lab.bootstrap], isOver = false }: DoctorRun = {},
): Promise<string> {
  const beganMs = performance.now()
  for (;;) {
    const { code, stdout, stderr } = await host.samsa('doctor', ...args)
    const tookMs = performance.now() - beganMs
    const isNamed = (code === 1 || isOver) && cause.test(stdout)
    if (isNamed || tookMs > LIMIT_MS) {
      const took = `after ${(tookMs / 1000).toFixed(1)} s`
      log.check(
        `doctor names ${cause}`,
        isNamed && tookMs <= LIMIT_MS,
        `${took}\n${stdout}${stderr}`,
      )
      if (isNamed) log.note(`doctor ${took}: ${cause.exec(stdout)?.[0]}`)
      return stdout
    }
    await sleep(1000)
  }
}

/** Checks that the doctor finds nothing, at the latest after a minute. */
export async function checkDoctorIsContent(lab: Lab, log: Transcript): Promise<void> {
  for (const endMs = performance.now() + 60_000; ; await sleep(1000)) {
    const { code, stdout } = await lab.operator.samsa('doctor', '-b', lab.bootstrap)
    if (code === 0 || performance.now() > endMs)
      return log.check('doctor calls the cluster healthy', /it is healthy/.test(stdout), stdout)
  }
}
