import { join } from 'node:path'
import { present } from '@samsa/stdx'
import { programsDir } from '../../harness/artifacts.ts'
import type { Host } from '../../harness/lab/host.ts'
import { DOMAIN } from '../../harness/lab/lab.ts'
import { incident } from './incident.ts'

interface Lookup {
  readonly addresses: readonly string[]
  readonly problem?: string
  readonly tookMs: number
  /** Whether a job in libuv's thread pool, which has one thread here, ended before the lookup. */
  readonly wasPoolFree: boolean
}

async function lookUp(host: Host, ...names: string[]): Promise<Lookup[]> {
  const command = [process.execPath, join(programsDir, 'look-up.ts'), ...names]
  const { stdout } = await host.run(['env', 'UV_THREADPOOL_SIZE=1', ...command])
  return JSON.parse(stdout)
}

async function lookUpWithGlibc(host: Host, name: string): Promise<string[]> {
  const { stdout } = await host.run(['getent', 'ahostsv4', name])
  return [...new Set(stdout.match(/^\S+/gm))]
}

export const resolver = incident({
  name: 'resolver',
  title: 'Our resolver finds what glibc finds, and needs no thread while name servers fail',
  async play(lab, { log }) {
    const { operator, nameServers } = lab
    const [first, second] = nameServers
    const servers = nameServers.map(({ address }) => `nameserver ${address}`)
    const zone = { a: 1, 'a.x': 2, 'b.x': 3, [`a.${DOMAIN}`]: 4, listed: 5 }
    for (const [name, number] of Object.entries(zone)) lab.setName(name, [`10.9.0.${number}`])
    lab.setName('both', ['10.9.0.6', '10.9.0.7'])
    operator.setHostsFile({ listed: '10.9.0.8' })
    for (const lines of [
      [`search ${DOMAIN}`],
      [`search x.${DOMAIN} ${DOMAIN}`, 'options ndots:5'],
    ]) {
      operator.setResolver([...lines, ...servers])
      const names = ['A', 'b', 'a.x', `a.${DOMAIN}`, `a.${DOMAIN}.`, 'listed', 'both']
      const lookups = await lookUp(operator, ...names)
      for (const [index, name] of names.entries())
        log.equal(
          `${name} with ${lines.join(', ')}`,
          lookups[index]?.addresses.toSorted(),
          (await lookUpWithGlibc(operator, name)).toSorted(),
        )
    }

    operator.setResolver([`search ${DOMAIN}`, ...servers, 'options timeout:4'])
    const check = async (what: string, found: number, problem: RegExp, limitMs: number) => {
      const lookup = present((await lookUp(operator, 'a'))[0], 'one name has one result')
      const isRight = lookup.addresses.length === found && problem.test(lookup.problem ?? '')
      const isQuick = lookup.tookMs < limitMs && (lookup.wasPoolFree || lookup.tookMs < 1000)
      log.check(what, isRight && isQuick, JSON.stringify(lookup))
    }
    first.state = 'dead'
    await check('a dead first server', 1, /10.9.0.53 does not respond/, 2000)
    first.state = 'failing'
    await check('a failing first server', 1, /10.9.0.53 responds with SERVFAIL/, 2000)
    second.delayMs = 5000
    await check('a slow second server', 1, /SERVFAIL/, 7000)
    second.state = 'dead'
    await check('no server', 0, /SERVFAIL; .*10.9.0.54 does not respond/, 10_000)
  },
})
