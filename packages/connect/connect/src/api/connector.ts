import type { Logger, World } from '@samsa/ports'
import type { OtherKeys } from './other-keys.ts'
import type { ConfigOf, Properties, Settings } from './settings.ts'

export type Awaitable<T> = T | Promise<T>

/** What all plugins have. The worker finds each export of a package that has this shape. */
export interface PluginDescription<S extends Settings = Settings> {
  readonly kind:
    | 'source'
    | 'sink'
    | 'converter'
    | 'header_converter'
    | 'transformation'
    | 'predicate'
  /**
   * The name in configurations, such as `com.example.WeatherSourceConnector`.
   * `WeatherSourceConnector` and `WeatherSource` then work too.
   */
  readonly className: string
  /** Other full names, such as those of Java plugins with the same configuration. */
  readonly aliases?: readonly string[]
  /** The version of the package by default. */
  readonly version?: string
  readonly settings: S
  /** The keys besides `settings` that it knows. Any other key gets a warning. */
  readonly otherKeys?: OtherKeys
}

/** What the worker gives to all code of a connector. */
export interface PluginContext {
  readonly connectorName: string
  /**
   * The whole configuration as text, with variables replaced. It includes the keys that `settings`
   * does not describe.
   */
  readonly properties: Properties
  readonly log: Logger
  /** Clock, random numbers and network. */
  readonly world: World
  /** Aborts when the work has to stop. Pass it to everything that can wait for long. */
  readonly signal: AbortSignal
  /**
   * Throws a ConfigException unless `connector.file.directories` allows this file or folder. Call
   * it right before you open one.
   */
  readonly checkPath: (path: string) => void
  /** Waits for `ms`, or until `signal` aborts. Never rejects. */
  readonly sleep: (ms: number) => Promise<void>
  /**
   * The address and security settings of the worker's cluster, for `new Kafka(…)`. Name the topics
   * that you use with them in `stateTopics`.
   */
  readonly kafkaProperties: Properties
}

export interface ConnectorContext extends PluginContext {
  /** Makes the worker call `taskConfigs` again. It restarts the tasks if the result differs. */
  readonly requestTaskReconfiguration: () => void
  /** Fails the connector, for errors of background work. */
  readonly raiseError: (error: unknown) => void
}

export interface TaskContext extends PluginContext {
  /** From 0. */
  readonly taskId: number
  /** Fails the task, for errors of background work. */
  readonly raiseError: (error: unknown) => void
  /** Adds a metric to those of the task (KIP-877). `read` runs when metrics are requested. */
  readonly gauge: (name: string, read: () => number, labels?: Properties) => void
  /**
   * Logs a warning and shows it in the status of the task, until it is called with the same subject
   * and undefined.
   */
  readonly warning: (subject: string, message: string | undefined) => void
}

/**
 * A started connector. One runs in the cluster, in the main thread of its worker, so it must not
 * block.
 */
export interface RunningConnector {
  /**
   * One entry for each task, at most `maxTasks`. A task receives the connector's properties with
   * its entry laid over them.
   */
  taskConfigs(maxTasks: number): Awaitable<readonly Properties[]>
  /** Ends the connector's background work. The tasks are stopped separately. */
  stop?(): Awaitable<void>
}

/** What source and sink connectors have in common. */
export interface ConnectorDescription<S extends Settings> extends PluginDescription<S> {
  /**
   * Checks what single keys cannot show, and returns messages by key. It only runs if all keys are
   * valid.
   */
  validate?(
    config: ConfigOf<S>,
    context: PluginContext,
  ): Awaitable<Readonly<Record<string, string | undefined>>>
  /**
   * The topics that the connector's code reads and writes through `kafkaProperties`. Its owner
   * needs those permissions.
   */
  stateTopics?(config: ConfigOf<S>, connectorName: string): readonly string[]
  /**
   * Whether a restart of a task loses or repeats much. A task that shares a thread is restarted
   * when another fails there. Only `task.isolation=auto` asks, and only for Samsa's own plugins.
   */
  needsOwnThread?(config: ConfigOf<S>): boolean
  /**
   * Runs once after the connector was deleted and its tasks have stopped. Removes what it has
   * created in the other system.
   */
  deleted?(config: ConfigOf<S>, context: PluginContext): Awaitable<void>
}
