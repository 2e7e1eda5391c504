import type { Application } from '../runtime/application.ts'
import type { RecordQueue } from '../task/record-queue.ts'
import type { StreamTask } from '../task/stream-task.ts'
import { Flow } from '../watermarks/flow.ts'
import { ownPart, sourcePart, Watermark } from '../watermarks/idleness.ts'
import type { OutputProgress } from '../watermarks/progress.ts'
import type { Stage } from '../watermarks/stages.ts'

/** That of the writers of a source partition; undefined for a repartition topic. */
type ProgressOf = (queue: RecordQueue) => OutputProgress | undefined

interface Closing {
  readonly task: StreamTask
  readonly stage: Stage
  readonly watermark: Watermark
  /** The queues that move the stage's time, and the repartition topics that it writes. */
  readonly queues: readonly RecordQueue[]
  readonly feeds: readonly string[]
  inputMs: number
  outputMs: number
}

/** Passes watermarks between the tasks of a runner, as commits do on a cluster. */
export class RunnerWatermarks {
  readonly #tasks: readonly Closing[]

  constructor({ plan, config }: Application, tasks: readonly StreamTask[]) {
    const flow = new Flow(plan, config)
    const closing = plan.subtopologies.filter((subtopology) => flow.closesWindows(subtopology))
    if (config.watermarks !== 'none')
      for (const { scope } of tasks) scope.useWatermarks(new Set(), flow.delayedStores)
    this.#tasks = tasks
      .filter((task) => closing.some(({ id }) => id === task.subtopology))
      .flatMap((task) => flow.stages.of(task.subtopology).map((stage) => ({ task, stage })))
      .map(({ task, stage }) => ({
        task,
        stage,
        watermark: new Watermark(config.watermarkIdleMs),
        queues: task.input.queues.filter(
          ({ source }) => stage.sources.includes(source) && flow.graph.movesTime(source),
        ),
        feeds: stage.sources.flatMap((source) => flow.topicsFedBy(source)),
        inputMs: -1,
        outputMs: -1,
      }))
  }

  /** All that the source topics had at `completeAtMs` must have passed all tasks. */
  async advance(completeAtMs: number, progressOf: ProgressOf): Promise<void> {
    // The results of one task have yet to reach the next, which must not see its new watermark.
    const timesMs = this.#tasks.map((closing) => this.#take(closing, completeAtMs, progressOf))
    for (const [index, closing] of this.#tasks.entries()) {
      const timeMs = timesMs[index] ?? -1
      if (timeMs <= closing.inputMs) continue
      closing.inputMs = timeMs
      closing.outputMs = (await closing.task.advanceTo(timeMs, closing.stage)).toWindowsMs
    }
  }

  #take(
    { task, queues, watermark }: Closing,
    completeAtMs: number,
    progressOf: ProgressOf,
  ): number {
    const partOf = (queue: RecordQueue): OutputProgress | undefined => {
      const progress = progressOf(queue)
      return progress && sourcePart(queue.partitionTimeMs, { ...progress, completeAtMs })
    }
    const parts = new Map<string, OutputProgress>()
    for (const queue of queues) {
      const part = partOf(queue)
      if (part !== undefined) parts.set(queue.key, part)
      for (const { task: writer, queues: inputs, feeds, outputMs } of this.#tasks)
        if (feeds.includes(queue.topic))
          parts.set(
            `${writer.id} ${queue.key}`,
            writerPart(inputs.map(partOf), outputMs, completeAtMs),
          )
    }
    return watermark.take(parts, task.scope.clock.monotonicMs())
  }
}

/** `inputs` are the parts of the writer's source partitions, and undefined for its other inputs. */
function writerPart(
  inputs: readonly (OutputProgress | undefined)[],
  outputMs: number,
  completeAtMs: number,
): OutputProgress {
  if (inputs.every((part) => part?.watermarkMs === Infinity)) return ownPart(-1, completeAtMs)
  const isSource = inputs.every((part) => part?.isSource === true && part.watermarkMs === outputMs)
  return { watermarkMs: outputMs, completeAtMs, isSource }
}
