import { fork } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import type { World } from '@samsa/ports'
import { CallLink } from '@samsa/stdx'
import { parseSettings } from '../api/settings.ts'
import type { Supervision } from '../config/worker-config.ts'
import { isOwnModule } from '../plugins/discovery.ts'
import type { LinkToDriver, LinkToTask, TaskSpec } from '../task/calls.ts'
import { TASK_ERRORS } from '../task/link.ts'
import { TaskHost } from '../task/task-host.ts'
import { sleepUntilAbort } from '../task/waiting.ts'
import type { Services } from '../worker/services.ts'
import { NODE_FLAGS, TASK_ENTRY } from './isolate.ts'
import type { Isolate, IsolateEvents, Placement } from './isolate.ts'
import { TaskThread } from './task-thread.ts'

const MEMORY_CHECK_MS = 100

/** Finds or starts the thread or process that `task.isolation` asks for. */
export function startIsolate(
  services: Services,
  spec: TaskSpec,
  placement: Placement,
  events: IsolateEvents,
): Isolate {
  const { config, world, sharedThreads } = services
  const limits = config.parseSupervision(spec.properties)
  const isolation = limits['task.isolation']
  const hasObjects = spec.plugins.some(({ source }) => 'kind' in source)
  if (hasObjects || isolation === 'none') return inThisThread(world)
  if (isolation === 'process') return inProcess(limits, world, events.ended)
  services.beforeTaskThread?.()
  const mayShare =
    isolation === 'shared' || (isolation === 'auto' && sharesByDefault(services, spec))
  const thread =
    mayShare && placement === 'shared'
      ? sharedThreads.choose(spec, limits)
      : new TaskThread(limits, world.clock)
  return thread.add(spec.connectorName, events)
}

/** Other plugins may keep state in their modules, or rely on the end of their thread. */
function sharesByDefault(services: Services, { plugins, properties }: TaskSpec): boolean {
  const { plugin } = services.plugins.findConnector(properties)
  return (
    plugins.every(({ source }) => 'module' in source && isOwnModule(source.module)) &&
    !plugins.some(({ needsOwnThread }) => needsOwnThread) &&
    plugin.needsOwnThread?.(parseSettings(plugin.settings, properties)) !== true
  )
}

function inThisThread(world: World): Isolate {
  const link: LinkToTask = new CallLink(
    (message) => queueMicrotask(() => back.receive(message)),
    TASK_ERRORS,
  )
  const back: LinkToDriver = new CallLink(
    (message) => queueMicrotask(() => link.receive(message)),
    TASK_ERRORS,
  )
  const host = new TaskHost(back, world)
  back.serve(host)
  return {
    link,
    release() {
      host.abort()
      back.close(new Error('The task has ended'))
    },
  }
}

function inProcess(
  limits: Supervision,
  { clock }: World,
  ended: (reason: string) => void,
): Isolate {
  const { 'task.heap.max.mb': heapMb, 'task.memory.max.mb': memoryMb } = limits
  const child = fork(TASK_ENTRY, {
    serialization: 'advanced',
    execArgv: [...NODE_FLAGS, `--max-old-space-size=${heapMb}`],
  })
  // A message to a process that has died is lost. Its exit is reported below.
  const link: LinkToTask = new CallLink((message) => child.send(message, () => {}), TASK_ERRORS)
  const killed = new AbortController()
  const kill = (): void => {
    killed.abort()
    child.kill('SIGKILL')
  }
  const watch = async (): Promise<void> => {
    while (!killed.signal.aborted && (await residentMb(child.pid, link).catch(() => 0)) < memoryMb)
      await sleepUntilAbort(clock, MEMORY_CHECK_MS, killed.signal)
    if (!killed.signal.aborted)
      ended(`The task has used up its memory of ${memoryMb} MiB (task.memory.max.mb)`)
    kill()
  }
  child.on('message', link.receive).on('error', (error) => ended(error.message))
  child.on('exit', (code, signal) => {
    const hint =
      signal === 'SIGABRT' ? `. Its heap of ${heapMb} MiB may be too small (task.heap.max.mb)` : ''
    ended(`The process of the task has ended with ${signal ?? `exit code ${code}`}${hint}`)
  })
  void watch()
  return { link, release: kill }
}

/** On Linux this also works while the task is busy. */
async function residentMb(pid: number | undefined, link: LinkToTask): Promise<number> {
  if (process.platform === 'linux')
    return (
      Number(/VmRSS:\s*(\d+)/.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024
    )
  return (
    ((await link.call('metrics')).find(({ name }) => name === 'process-resident-bytes')?.value ??
      0) /
    2 ** 20
  )
}
