import type { Application } from '../runtime/application.ts'
import type { RecordQueue } from '../task/record-queue.ts'
import type { StreamTask } from '../task/stream-task.ts'
import { Flow } from '../watermarks/flow.ts'
import { ownPart, Watermark } from '../watermarks/idleness.ts'
import type { WatermarkPart } from '../watermarks/idleness.ts'

interface Closing {
  readonly task: StreamTask
  readonly watermark: Watermark
  /** The queues that move the task's time, and the repartition topics that it writes. */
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
      .map((task) => ({
        task,
        watermark: new Watermark(config.watermarkIdleMs),
        queues: task.input.queues.filter(({ source }) => flow.movesTime(source)),
        feeds: task.input.queues.flatMap(({ source }) => flow.topicsFedBy(source)),
        inputMs: -1,
        outputMs: -1,
      }))
  }

  /** All that the source topics had at `completeAtMs` must have passed all tasks. */
  async advance(completeAtMs: number): Promise<void> {
    // The results of one task have yet to reach the next, which must not see its new watermark.
    const timesMs = this.#tasks.map((closing) => this.#take(closing, completeAtMs))
    for (const [index, closing] of this.#tasks.entries()) {
      const timeMs = timesMs[index] ?? -1
      if (timeMs <= closing.inputMs) continue
      closing.inputMs = timeMs
      closing.outputMs = await closing.task.advanceTo(timeMs)
    }
  }

  #take({ task, queues, watermark }: Closing, completeAtMs: number): number {
    if (task.input.queues.length === 1 && readsSources(queues)) return task.scope.streamTimeMs
    const parts = new Map<string, WatermarkPart>()
    for (const { key, topic, source, partitionTimeMs } of queues) {
      if (source.isInternal !== true) parts.set(key, ownPart(partitionTimeMs, completeAtMs))
      for (const writer of this.#tasks)
        if (writer.feeds.includes(topic))
          parts.set(writer.task.id, writerPart(writer, completeAtMs))
    }
    return watermark.take(parts, task.scope.clock.monotonicMs())
  }
}

function readsSources(queues: readonly RecordQueue[]): boolean {
  return queues.every(({ source }) => source.isInternal !== true)
}

function writerPart({ queues, outputMs }: Closing, completeAtMs: number): WatermarkPart {
  const holdsNothing = queues.every(({ partitionTimeMs }) => partitionTimeMs === outputMs)
  return holdsNothing && readsSources(queues)
    ? ownPart(outputMs, completeAtMs)
    : { watermarkMs: outputMs, completeAtMs, isSource: false }
}
