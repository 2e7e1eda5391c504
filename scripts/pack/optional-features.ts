// Heavy dependencies that few users need. They are optional peers of the packages with a broker.
import type { Plugin } from 'rolldown'

const FEATURES: Readonly<Record<string, readonly string[]>> = {
  SQL: ['@duckdb/node-api', '@duckdb/node-bindings'],
  S3: ['@aws-sdk/client-s3'],
  'The export of traces': [
    '@opentelemetry/api',
    '@opentelemetry/core',
    '@opentelemetry/exporter-trace-otlp-proto',
    '@opentelemetry/resources',
    '@opentelemetry/sdk-trace',
  ],
}
const GUARD = '\0optional:'

export function isOptionalFeature(folder: string, dependency: string): boolean {
  return ['samsa', 'testing'].includes(folder) && findFeature(dependency) !== undefined
}

function findFeature(dependency: string): string | undefined {
  return Object.keys(FEATURES).find((feature) => FEATURES[feature]?.includes(dependency))
}

/** The arguments of the `npm install` that adds a feature. */
export function featurePackages(feature: string, versions: Record<string, string>): string[] {
  return (FEATURES[feature] ?? []).map((name) => `${name}@${versions[name]}`)
}

/** Turns the error for a missing package into one with the command that installs its feature. */
export function optionalFeatures(folder: string, versions: Record<string, string>): Plugin {
  return {
    name: 'optional features',
    resolveId(id, importer) {
      if (!isOptionalFeature(folder, id)) return undefined
      return importer?.startsWith(GUARD) ? { id, external: true } : GUARD + id
    },
    load(id) {
      if (!id.startsWith(GUARD)) return undefined
      const dependency = id.slice(GUARD.length)
      const feature = findFeature(dependency) ?? dependency
      const wanted = featurePackages(feature, versions).join(' ')
      const message = `${feature} needs optional packages. Install them beside Samsa (with -g if that is global), and start it again: npm install ${wanted}`
      return `try {
  module.exports = require('${dependency}')
} catch (error) {
  const isMissing = error.code === 'MODULE_NOT_FOUND' && error.message.split('\\n')[0].includes('${dependency}')
  throw isMissing ? new Error(${JSON.stringify(message)}) : error
}`
    },
  }
}
