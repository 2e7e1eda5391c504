// The memory limits that this process was started with. The `samsa` command loads this file before
// anything else, so it imports no other package.
import { readFileSync } from 'node:fs'
import { totalmem } from 'node:os'

/** How each version of cgroups names the group of a process, and where it has the limit. */
const VERSIONS = [
  {
    group: /^\d+:(?:.*,)?memory(?:,.*)?:(\/.*)$/m,
    mount: '/memory',
    file: 'memory.limit_in_bytes',
  },
  { group: /^0::(\/.*)$/m, mount: '', file: 'memory.max' },
]

/**
 * The memory limit of this process in bytes, from cgroup v1 or v2; undefined if it may use all of
 * the machine's memory. Unlike `process.constrainedMemory`, it includes the limits of the groups
 * above its own, such as a pod or a slice of systemd. `root` is for tests.
 */
export function containerLimitBytes(root = ''): number | undefined {
  const groups = read(`${root}/proc/self/cgroup`)
  const limits = VERSIONS.flatMap(({ group, mount, file }) => {
    const names = group.exec(groups)?.[1]?.split('/') ?? []
    // A container may see only its own group, at the root of the mount.
    return names
      .map((_name, at) => names.slice(0, at + 1).join('/'))
      .map((path) => parseInt(read(`${root}/sys/fs/cgroup${mount}${path}/${file}`)))
  })
  const lowest = Math.min(...limits.filter((bytes) => bytes > 0))
  return lowest < totalmem() ? lowest : undefined
}

/** The resident memory of this process without files, which the kernel could drop. */
export function anonymousBytes(): number {
  const status = read('/proc/self/status')
  return 1024 * Number(/^RssAnon:\s*(\d+)/m.exec(status)?.[1] ?? 0)
}

/** The value of a flag of V8 with which Node was started. The command line has priority. */
export function startFlag(name: string): number | undefined {
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ').replaceAll('_', '-')
  const value = [...flags.matchAll(new RegExp(`--${name}[= ](\\d+)`, 'g'))].at(-1)?.[1]
  return Number(value) || undefined
}

/** Empty if the file is missing, as on other systems than Linux. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
