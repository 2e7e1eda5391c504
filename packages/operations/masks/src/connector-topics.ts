// What the configuration of a sink connector tells about the origin of its dead letters.

type Config = Readonly<Record<string, string>>

/** The topics that a connector reads. Undefined if they are not known: its pattern is not run. */
export function sinkTopics(config: Config | undefined): string[] | undefined {
  if (config === undefined || config['topics.regex']?.trim() || config['topics']?.includes('${'))
    return undefined
  return config['topics']?.split(',').flatMap((name) => name.trim() || []) ?? []
}

/** Those of the connectors that have this dead letter topic. */
export function withDeadLetterTopic(connectors: readonly Config[], topic: string): Config[] {
  return connectors.filter(
    (config) => config['errors.deadletterqueue.topic.name']?.trim() === topic,
  )
}

/**
 * The topics of each connector whose dead letters lack context headers. With these, a letter has
 * only the masks of its own origin, and so can be redriven there.
 */
export function sourcesWithoutHeaders(sinks: readonly Config[]): (string[] | undefined)[] {
  return sinks
    .filter(
      (config) =>
        config['errors.deadletterqueue.context.headers.enable']?.trim().toLowerCase() !== 'true',
    )
    .map(sinkTopics)
}
