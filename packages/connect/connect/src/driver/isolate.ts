import type { LinkToTask } from '../task/calls.ts'

export const TASK_ENTRY = new URL(import.meta.resolve('../task/connect-task.ts'))
export const NODE_FLAGS = ['--disable-warning=ExperimentalWarning']

/** Whether a task must have a thread to itself. */
export type Placement = 'own' | 'shared'

/** Where the plugins of one task run. */
export interface Isolate {
  readonly link: LinkToTask
  /**
   * Ends the task, whatever its code is doing. Unless it `hasStopped`, other tasks of its thread
   * have to move first, which takes at most the time in which a task must stop.
   */
  release(hasStopped: boolean): Promise<void> | void
}

export interface IsolateEvents {
  /** Its thread or process has ended. This may also be called after `release`. */
  readonly ended: (reason: string) => void
  /** The task has not failed, but has to stop and to start again in another thread. */
  readonly move: (to: Placement, reason: string) => void
}
