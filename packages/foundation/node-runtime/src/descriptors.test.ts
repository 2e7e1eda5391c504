import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

/** Runs in a process with a low limit of open files, all of which connections use. */
const CONNECTIONS = `
import { openSync, readFileSync } from 'node:fs'
import { spawn } from 'node:child_process'
const { createNodeNetwork } = await import(new URL('network.ts', process.env.SOURCES))
const { nodeDisk } = await import(new URL('disk/disk.ts', process.env.SOURCES))
const folder = process.env.FOLDER
const said = []
nodeDisk.lock(folder + '/.lock')
said.push(nodeDisk.maxOpenFiles)
const paths = Array.from({ length: 500 }, (_, index) => folder + '/' + index)
for (const path of paths) nodeDisk.writeFile(path, Buffer.from('x'))
let refused = 0
const port = await new Promise((resolve) => createNodeNetwork().listen({ host: '127.0.0.1', port: 0 }, {
  listening: resolve,
  accepted: () => ({ data() {}, closed() {} }),
  crowded: () => refused++,
}))
// The clients run in another process with its own descriptors.
const script = "for (let i = 0; i < 80; i++) require('node:net').connect(" + port + ", '127.0.0.1').on('error', () => {})"
const peers = spawn(process.execPath, ['-e', script], { stdio: 'ignore' })
for (let waited = 0; refused < 16 && waited < 500; waited++) await new Promise((resolve) => setTimeout(resolve, 20))
said.push(refused)
peers.kill()
try { for (;;) openSync('/dev/null') } catch (error) { said.push(error.code) }
// Synchronous writes use spare descriptors, and delayed syncs get them one after another.
nodeDisk.writeFile(folder + '/late', Buffer.from('late'))
said.push(String(readFileSync(nodeDisk.open(folder + '/late').descriptor)))
let synced = 0
await Promise.all(paths.map((path) => new Promise((resolve) => nodeDisk.syncFileLater(path, (error) => { if (error === undefined) synced++; resolve() }))))
said.push(synced)
console.log(JSON.stringify(said))
process.exit(0)
`

/** Starts each kind of worker with one more free descriptor each time, until that is enough. */
const WORKERS = `
import { closeSync, openSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
const { NodeCompute } = await import(new URL('compute.ts', process.env.SOURCES))
const { DiskThread } = await import(new URL('disk/disk-thread.ts', process.env.SOURCES))
const module = new URL('testdata/sum-job.ts', process.env.SOURCES).href
const path = process.env.FOLDER + '/made'
const held = []
const takeAll = () => { try { for (;;) held.push(openSync('/dev/null')) } catch {} }
const release = (count) => held.splice(0, count).forEach((descriptor) => closeSync(descriptor))
// The streams open their descriptors when they are first used.
process.stdout, process.stderr

const [disk, codes] = [new DiskThread(), new Set()]
takeAll()
for (;; release(1)) {
  const { error } = await new Promise((done) => disk.run([{ do: 'makeDirectory', path }], done))
  if (error === undefined) break
  codes.add(error.code)
  await setTimeout(50)
}
release(Infinity)

const compute = new NodeCompute(1)
const input = { path: process.env.FOLDER + '/input' }
takeAll()
const releasing = setInterval(() => release(1), 400)
const outputs = await Promise.all([1, 2].map(() => new Promise((done) => compute.submit({ module }, input, (error, sum) => done(sum ?? error.message)))))
clearInterval(releasing)
console.log(JSON.stringify([[...codes], outputs]))
process.exit(0)
`

function runWithFewDescriptors(program: string): { stdout: string; stderr: string } {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-descriptors-'))
  writeFileSync(join(folder.path, 'input'), Buffer.from([1, 2, 3]))
  writeFileSync(join(folder.path, 'program.mjs'), program)
  const command = ['-c', 'ulimit -n 128; exec "$0" "$FOLDER/program.mjs"', process.execPath]
  const env = { ...process.env, FOLDER: folder.path, SOURCES: import.meta.url }
  return spawnSync('sh', command, { encoding: 'utf8', timeout: 60_000, env })
}

const onLinux = { skip: process.platform !== 'linux' }

test('a worker that lacks descriptors to start fails neither a disk nor a job', onLinux, () => {
  const { stdout, stderr } = runWithFewDescriptors(WORKERS)
  assert.equal(stdout.trim(), JSON.stringify([['EAGAIN'], [6, 6]]), stderr)
  assert.equal(stderr.match(/Background work waits.*EMFILE/g)?.length, 1, stderr)
})

/** The folder can be listed, but its removal needs a descriptor for each level. */
const REMOVAL = `
import { closeSync, mkdirSync, openSync } from 'node:fs'
const { nodeDisk } = await import(new URL('disk/disk.ts', process.env.SOURCES))
mkdirSync(process.env.FOLDER + '/a/b/c', { recursive: true })
process.stdout
let last
try { for (;;) last = openSync('/dev/null') } catch { closeSync(last) }
try { nodeDisk.removeTree(process.env.FOLDER + '/a') } catch (error) { console.log(error.code) }
`

test('a removal that lacks descriptors has a passing fault', onLinux, () => {
  const { stdout, stderr } = runWithFewDescriptors(REMOVAL)
  assert.equal(stdout.trim(), 'EMFILE', stderr)
})

const TIMED = `
import { closeSync, openSync } from 'node:fs'
const { runWithin } = await import(new URL('time-limit.ts', process.env.SOURCES))
const attempt = () => { try { return runWithin(1000, () => 'done').result } catch (error) { return error.name } }
const held = []
try { for (;;) held.push(openSync('/dev/null')) } catch {}
const outcomes = new Set(held.map((descriptor) => (closeSync(descriptor), attempt())))
console.log([...outcomes].join())
`

test('work with a time limit begins only if its timer can start', onLinux, () => {
  const { stdout, stderr } = runWithFewDescriptors(TIMED)
  assert.equal(stdout.trim(), 'NoTimerError,done', stderr)
})

test(
  'a process without free descriptors can still write and flush, and refuses connections before that',
  onLinux,
  () => {
    const { stdout, stderr } = runWithFewDescriptors(CONNECTIONS)
    assert.equal(stdout.trim(), JSON.stringify([128, 16, 'EMFILE', 'late', 500]), stderr)
  },
)
