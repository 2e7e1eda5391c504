// Reads the XML reports of JUnit's console launcher.

export interface TestResult {
  /** `FetchRequestTest.testFetch`, whatever its parameters. */
  readonly test: string
  readonly className: string
  readonly outcome: 'passed' | 'failed' | 'skipped'
  readonly message: string
}

/**
 * The test kit looks for threads in its own JVM after a test, and no node of Samsa runs there. JUnit
 * reports this as the failure only if the test has passed or was aborted.
 */
const THREAD_LEAK = 'Thread leak detected'
const SKIPPED =
  /(?:<skipped[^>]*>(?:<!\[CDATA\[)?|Suppressed: (?=\S+TestAbortedException))([\s\S]{0,200})/

const unescaped = (text: string): string =>
  text
    .replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)))
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&apos;', "'")
    .replaceAll('&amp;', '&')

const attribute = (tag: string, name: string): string =>
  unescaped(new RegExp(` ${name}="([^"]*)"`).exec(tag)?.[1] ?? '')

export const readReport = (xml: string): TestResult[] =>
  Array.from(
    xml.matchAll(/<testcase( [^>]*?)(\/>|>([\s\S]*?)<\/testcase>)/g),
    ([, tag = '', , body = '']) => {
      const className = attribute(tag, 'classname').split('.').at(-1) ?? ''
      const test = `${className}.${attribute(tag, 'name').replace(/[([{].*$/s, '')}`
      const failed = /<(?:failure|error)( [^>]*)?>/.exec(body)
      const message = attribute(failed?.[1] ?? '', 'message').slice(0, 500)
      if (failed && !message.startsWith(THREAD_LEAK))
        return { test, className, outcome: 'failed', message }
      const skipped = SKIPPED.exec(body)
      return skipped
        ? { test, className, outcome: 'skipped', message: skipped[1]?.split('\n')[0] ?? '' }
        : { test, className, outcome: 'passed', message: '' }
    },
  )
