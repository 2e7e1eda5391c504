// For Jest and Vitest. The timers are faked before or after the libraries are loaded.
const runner = globalThis.vi ?? import.meta.jest
const options = process.env.JOB.includes('legacy') ? { legacyFakeTimers: true } : {}

test('the job runs while time stands still', async () => {
  const isBefore = process.env.JOB.endsWith('before')
  if (isBefore) runner.useFakeTimers(options)
  const { runJob } = await import('./job.mjs')
  if (!isBefore) runner.useFakeTimers(options)
  // The clients load parts of their code later.
  if (!isBefore) runner.resetModules()
  expect(await runJob()).toBe('LAMP 1')
}, 90_000)
