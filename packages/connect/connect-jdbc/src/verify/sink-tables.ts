// What `samsa connect verify` needs to know of a sink.
import { ConnectError, parseSettings } from '@samsa/connect'
import type { Properties, SinkTables } from '@samsa/connect'
import { columnFilter } from '../sink/layout.ts'
import { parseSinkOptions, sinkSettings } from '../sink/settings.ts'
import { Catalog } from './catalog.ts'

export function describeTables(properties: Properties): SinkTables {
  // The URL can be hidden, or have variables.
  const readable = { ...properties, 'connection.url': 'jdbc:sqlite:unknown' }
  const sink = parseSinkOptions(parseSettings(sinkSettings, readable), readable)
  const replacesRows = sink.operation === 'upsert' && sink.keyMode.startsWith('record')
  return {
    url: properties['connection.url'] ?? '',
    user: sink.user ?? undefined,
    password: sink.password ?? undefined,
    delayMs: 0,
    whyNoUpserts: replacesRows
      ? undefined
      : 'does not replace rows. Set insert.mode=upsert and primary.key.mode=record_key',
    whyNoDeletes: sink.deletes ? undefined : 'the sink ignores deletes. Set delete.enabled=true',
    open: (access) => Catalog.open(access),
    tablesOf({ table, database, topic }, copy) {
      const variables: Properties = {
        schema: table.at(-2) ?? '',
        table: table.at(-1) ?? '',
        db: database,
      }
      const text = sink.tableOf(topic).replace(/\$\{source\.(\w+)\}/g, (variable, part: string) => {
        if (Object.hasOwn(variables, part)) return variables[part]!.replaceAll('.', '_')
        throw new ConnectError(
          `Cannot resolve ${variable}: name the tables with --table TABLE=COPY`,
        )
      })
      const isFolded = copy.product === 'postgresql' && !sink.exactNames
      return [(isFolded ? text.toLowerCase() : text).split('.')]
    },
    writesField: (topic, field) => columnFilter(sink, topic)(field),
  }
}
