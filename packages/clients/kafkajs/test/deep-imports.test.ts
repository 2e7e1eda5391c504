// Compares the files below `kafkajs/src` with what this package has in their place.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { test } from 'node:test'
import { deepImports } from '../src/deep-imports.ts'

const require = createRequire(import.meta.url)

/** Checks that `use` has the same result with both modules. */
async function compare(path: string, use: (module: ReturnType<typeof require>) => unknown) {
  assert.deepEqual(await use(deepImports[path]?.()), await use(require(`kafkajs/src/${path}.js`)))
}

test('each file has the same names and constants', async () => {
  const shape = (module: object): unknown =>
    JSON.parse(JSON.stringify(module, (_, value) => (typeof value === 'function' ? '()' : value)))
  for (const path of Object.keys(deepImports))
    await compare(path, (module) => [typeof module, shape({ ...module, errorCodes: [] })])
})

test('error codes have the same types', async () => {
  await compare('protocol/error', ({ errorCodes, createErrorFromCode, staleMetadata }) =>
    errorCodes.map(({ code }: { code: number }) => {
      const error = createErrorFromCode(code)
      return `${code} ${error.name} ${error.type} ${staleMetadata(error)}`
    }),
  )
})

test('keys have the same hashes', async () => {
  for (const kind of ['default', 'legacy'])
    await compare(`producer/partitioners/${kind}/murmur2`, (hash) =>
      ['', 'a', 'größer', 12_345, Buffer.from('customer-7')].map((key) => hash(key)),
    )
})

test('waitFor returns the first truthy result, or times out', async () => {
  await compare('utils/waitFor', async (waitFor) => [
    await waitFor((waitedMs: number) => waitedMs > 2 && waitedMs, { delay: 1 }),
    await waitFor(() => false, { delay: 1, maxWait: 5, timeoutMessage: 'late' }).catch(String),
  ])
})
