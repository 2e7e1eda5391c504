import type { Properties } from '@samsa/connect'

/** What a distributed worker needs besides its cluster. */
export function defaultsOf(group: string): Properties {
  return {
    'group.id': group,
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    // With Kafka's default, a copy of a table would have a column's default where the original has NULL.
    'key.converter.replace.null.with.default': 'false',
    'value.converter.replace.null.with.default': 'false',
    'offset.flush.interval.ms': '5000',
    'config.storage.topic': `${group}-configs`,
    'config.storage.replication.factor': '-1',
    'offset.storage.topic': `${group}-offsets`,
    'offset.storage.replication.factor': '-1',
    'status.storage.topic': `${group}-status`,
    'status.storage.replication.factor': '-1',
  }
}
