// A copy that lags can be equal only because it still lacks the changes that a failover has undone.
import { sumOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import type { WorkerClient } from '../connect-client.ts'
import { firstLine } from './patience.ts'
import type { Patience } from './patience.ts'

/** A task that has no partition after this time has none to read. */
const ASSIGNMENT_MS = 10_000

interface TaskProgress {
  readonly partitions: number
  /** The number of records that the task has accepted, and at most how many it has yet to. */
  readonly accepted: number
  readonly pending: number
  /** The age of the oldest accepted record that readers do not see yet. */
  readonly uncommittedMs: number
}

/** Undefined for a task that does not run yet, or does not respond. */
async function readTasks(client: WorkerClient, sink: string) {
  const { connector, tasks } = await client.status(sink)
  const idle = [connector, ...tasks].find(({ state }) => /FAILED|PAUSED|STOPPED/.test(state))
  if (idle)
    throw new CommandError(
      `Cannot repair while ${sink} is ${idle.state}. Get it running, and repair again. ` +
        firstLine(idle.trace ?? ''),
    )
  const samples = (await client.findDiagnostics(sink)).flatMap(({ metrics }) => metrics)
  const progress = tasks.map(({ id }): TaskProgress | undefined => {
    const metric = (wanted: string): number | undefined =>
      samples.find(({ name, labels }) => name === wanted && labels['task'] === String(id))?.value
    const [partitions, read] = [metric('partition-count'), metric('sink-record-read-total')]
    if (partitions === undefined || read === undefined) return undefined
    const active = metric('sink-record-active-count') ?? 0
    return {
      partitions,
      accepted: read - active,
      pending: (metric('sink-record-lag-max') ?? 0) * partitions + active,
      uncommittedMs: metric('milliseconds-uncommitted') ?? 0,
    }
  })
  return { progress, trace: tasks.find((task) => task.trace)?.trace }
}

/** Resolves when readers of the copy see the records that the topics have now. */
export async function untilWritten(
  client: WorkerClient,
  sink: string,
  patience: Patience,
): Promise<void> {
  const startMs = patience.nowMs()
  const marks: { readonly goal: number; reachedMs?: number }[] = []
  const isDone = (task: TaskProgress | undefined, index: number): boolean => {
    if (task === undefined) return false
    const isFirstLook = marks[index] === undefined
    const mark = (marks[index] ??= { goal: task.accepted + 2 * task.pending })
    // The lag is that of the last fetch, so one look is not enough.
    if (!isFirstLook && (task.pending === 0 || task.accepted > mark.goal))
      mark.reachedMs ??= patience.nowMs()
    return mark.reachedMs !== undefined && task.uncommittedMs <= patience.nowMs() - mark.reachedMs
  }
  for (;;) {
    const { progress, trace } = await readTasks(client, sink)
    const isAssigned =
      progress.some((task) => task?.partitions) ||
      (progress.length > 0 && patience.nowMs() - startMs > ASSIGNMENT_MS)
    if (isAssigned && progress.map(isDone).every(Boolean)) return
    // A commit comes by itself, however long its interval is.
    const done = sumOf(progress, (task) =>
      task && !trace ? task.accepted + task.uncommittedMs : 0,
    )
    await patience.wait(`${sink} to write what the topics have`, done, trace)
  }
}
