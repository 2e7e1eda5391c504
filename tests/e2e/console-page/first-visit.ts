import { SamsaProcess } from '../../harness/samsa-process.ts'
import type { Suite } from '../../harness/suite.ts'
import { launchBrowser, ConsoleUser } from './console-user.ts'

const MAX_SCRIPT_BYTES = 200_000
const SCRIPTS = `performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('.js')).map((entry) => entry.toJSON())`
/**
 * The time from the start of the navigation to the end of the first frame that has the cluster's
 * figures.
 */
const FIRST_VIEW = `window.firstViewMs = new Promise((resolve) => new MutationObserver(() => {
  if (document.querySelector('.figures')) requestAnimationFrame(() => setTimeout(() => resolve(performance.now())))
}).observe(document, { childList: true, subtree: true }))`

const SECTIONS = {
  Topics: 'greetings',
  Schemas: 'No schema is registered',
  'Dead letters': 'No topic has dead letters',
  Delays: 'No topic has delayed delivery',
  Transactions: 'No transaction is open',
  Streams: 'No Streams application',
  Connectors: 'no connector yet',
  Alerts: 'No group has raised',
  Cluster: 'Broker 1',
  Security: 'no authorizer',
  'Audit log': 'createTopic',
}

export const consoleFirstVisit: Suite = {
  name: 'console-first-visit',
  title: 'a new user starts Samsa and sees their own message in Chromium',
  ownNode: true,
  smoke: true,
  async run({ log }) {
    await using browser = await launchBrowser()
    await using samsa = new SamsaProcess()
    await samsa.start(['start', '--port', '0'])
    const user = await ConsoleUser.arrive(browser, samsa.row('Console'), log)
    const { page } = user
    await page.addInitScript(FIRST_VIEW)
    await page.goto('/')
    const firstViewMs = await page.evaluate<number>('firstViewMs')
    const scripts = await page.evaluate<Record<string, number>[]>(SCRIPTS)
    const total = (size: string): number =>
      scripts.reduce((sum, script) => sum + (script[size] ?? NaN), 0)
    log.note(
      `first view after ${Math.round(firstViewMs)} ms, including the start of the console, with ${total('transferSize')} bytes of script (${total('decodedBodySize')} uncompressed)`,
    )
    log.check(
      'the first view has under 200 kB of script',
      scripts.length > 0 && total('transferSize') < MAX_SCRIPT_BYTES,
    )

    await user.sees('found no problem')
    await user.inspect('first view')
    await user.act('Create topic', { Name: 'greetings' }, 'Created the topic')
    await user.act('Produce to greetings', { Value: 'Good morning, Gregor' }, 'Wrote offset 0')
    await user.sees('Good morning, Gregor')
    await user.inspect('first message')
    for (const [name, expected] of Object.entries(SECTIONS)) {
      await page.getByRole('navigation', { name: 'Sections' }).getByRole('link', { name }).click()
      await page.getByRole('heading', { name, level: 1 }).waitFor()
      await user.sees(expected)
    }
  },
}
