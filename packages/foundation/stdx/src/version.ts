/** The version of all packages. `npm run release` changes it. */
export const VERSION = '0.1.0'

/** The release of Apache Kafka whose tools, plugins and REST APIs ours follow. */
export const KAFKA_VERSION = '4.4.0'
