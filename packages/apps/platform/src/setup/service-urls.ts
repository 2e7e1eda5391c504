import { requireHttps } from '@samsa/service-kit'
import type { ServiceSettings } from '@samsa/service-kit'
import { nonEmpty, urls } from '@samsa/service-kit/settings'

const INHERITED = { initialText: "the node's own, or that in the client file" }

/** Where the console finds the services of a cluster. An empty list means that there is none. */
export const serviceUrlKeys = {
  'schema.registry.url': urls('The schema registry.', INHERITED),
  'connect.url': urls('The Connect cluster called `default`. The first URL is used.', INHERITED),
  'ksqldb.url': urls("Samsa's SQL server or ksqlDB. The first URL is used.", INHERITED),
  'backup.url': nonEmpty(
    'The store of `samsa backup`, as `file:/path` or `s3://bucket/prefix`. It is only read, with the credentials of the process.',
  ),
}

/** The keys after `connect.NAME.`. */
export const connectClusterKeys = {
  url: urls('Another Connect cluster. With several, connectors are shown as `NAME:connector`.'),
}

/** With `mustEncrypt`, throws a SetupError for a URL that would expose passwords. */
export function readServiceUrls(settings: ServiceSettings, mustEncrypt: boolean, prefix = '') {
  const checked = (key: string, given: string[] = []): string[] => {
    if (mustEncrypt) requireHttps(settings.fullKey(prefix + key), given)
    return given
  }
  const values = settings.read(serviceUrlKeys, prefix)
  const connectUrls = new Map<string, string>()
  const addConnect = (name: string, [url]: string[]): void => {
    if (url !== undefined) connectUrls.set(name, url)
  }
  addConnect('default', checked('connect.url', values.connectUrl))
  for (const name of settings.namesAfter(`${prefix}connect.`)) {
    if (!/^[\w-]+$/.test(name)) continue
    const { url } = settings.read(connectClusterKeys, `${prefix}connect.${name}.`)
    addConnect(name, checked(`connect.${name}.url`, url))
  }
  return {
    registryUrl: checked('schema.registry.url', values.schemaRegistryUrl).join() || undefined,
    connectUrls,
    ksqlUrl: checked('ksqldb.url', values.ksqldbUrl)[0],
    backupUrl: values.backupUrl,
  }
}
