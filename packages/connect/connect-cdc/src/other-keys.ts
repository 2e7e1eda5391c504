// The keys of Debezium 0.9 to 3.7 that are no settings here.
import { otherKeys } from '@samsa/connect'

const { read, harmless, unused, unsupported } = otherKeys

/** Those of all databases. */
export const otherCaptureKeys = {
  ...unused('queries have no time limit. `server.silence.timeout.ms` notices a silent server.', [
    'database.query.timeout.ms',
  ]),
  ...read('The consumer for `signal.kafka.bootstrap.servers`.', ['signal.consumer.*']),
  ...harmless("The position in the signal topic is part of the connector's offset.", [
    'signal.kafka.groupId',
    'signal.kafka.poll.timeout.ms',
    'signal.kafka.consumer.offset.commit.enabled',
  ]),
  ...unsupported('Use the channel `source` or `kafka`.', ['signal.file']),
  ...read('Replaces the values of these columns, or cuts them to a length.', [
    'column.mask.*',
    'column.truncate.*',
  ]),
  ...read('The query for a table of `snapshot.select.statement.overrides`.', [
    'snapshot.select.statement.overrides.*',
  ]),
  ...harmless(
    'Changes go straight from the connection to the worker, in batches of `max.batch.size`.',
    [
      'max.queue.size',
      'max.queue.size.in.bytes',
      'poll.interval.ms',
      'poll.dispatch.interval.ms',
      'query.fetch.size',
      'rows.fetch.size',
      'snapshot.fetch.size',
    ],
  ),
  ...harmless('A snapshot streams one table after another. It has the same rows.', [
    'snapshot.max.threads',
    'snapshot.max.threads.multiplier',
    'legacy.snapshot.max.threads',
    'internal.legacy.snapshot.max.threads',
  ]),
  ...harmless("They tune Debezium's threads, caches and timers.", [
    'connection.validation.timeout.ms',
    'executor.shutdown.timeout.ms',
    'topic.cache.size',
    'signal.poll.interval.ms',
    'signal.emit.failure.*',
    'internal.signal.*',
    'internal.offset.activity.monitor.interval.ms',
  ]),
  ...harmless('There is no JMX. The worker has the metrics of each task.', [
    'custom.metric.tags',
    'statistics.metrics.enabled',
    'internal.advanced.metrics.enable',
  ]),
  ...harmless('They only apply with a mode or channel that is rejected.', [
    'snapshot.mode.configuration.based.*',
    'snapshot.mode.custom.name',
    'snapshot.locking.mode.custom.name',
    'snapshot.query.mode.custom.name',
    'notification.sink.topic.name',
    'notification.http.*',
    'guardrail.collections.limit.action',
    'openlineage.integration.config.*',
    'openlineage.integration.dataset.*',
    'openlineage.integration.job.*',
  ]),
  ...unsupported(
    'Java classes cannot be loaded. Use `column.text.list`, the handling modes or a transform.',
    ['converters'],
  ),
  ...unsupported(
    'Java classes cannot be loaded. To select unchanged values again, use `unavailable.value.reselect`.',
    ['post.processors'],
  ),
  ...unsupported(
    'Name topics with `topic.prefix`, `topic.delimiter` and the transform `ByLogicalTableRouter`.',
    [
      'topic.naming.strategy=io.debezium.schema.SchemaTopicNamingStrategy|io.debezium.schema.DefaultTopicNamingStrategy',
      'topic.selection.strategy=topic_per_table',
    ],
  ),
  ...unsupported('Use `topic.heartbeat.prefix`.', ['topic.heartbeat.name']),
  ...unsupported('Use `topic.transaction`.', [
    'transaction.topic=${database.server.name}.transaction',
  ]),
  ...unsupported('Java classes cannot be loaded, and events have one form.', [
    'source.struct.version=v2',
    'sourceinfo.struct.maker=io.debezium.connector.*SourceInfoStructMaker',
    'transaction.metadata.factory=*.DefaultTransactionMetadataFactory',
    'queue.provider.type=memory',
    'memory.management.*=*.ConcurrentMapTableMappingStorage',
  ]),
  ...unsupported('Use `snapshot.mode` and `snapshot.select.statement.overrides`.', [
    'snapshot.custom.class',
    'snapshot.query.mode=select_all',
    'snapshot.tables.order.by.row.count=disabled',
    'internal.snapshot.scan.all.columns.force=false',
  ]),
  ...unsupported(
    'No event is skipped. For values that a field cannot hold, use `column.text.list` or `event.converting.failure.handling.mode`.',
    ['event.processing.failure.handling.mode=fail'],
  ),
  ...harmless('An incremental snapshot writes nothing to the database, and follows DDL.', [
    'read.only',
    'incremental.snapshot.allow.schema.changes',
    'incremental.snapshot.watermarking.strategy',
  ]),
  ...unsupported('Follow the status, the log and the metrics of the connector instead.', [
    'notification.enabled.channels',
    'openlineage.integration.enabled=false',
  ]),
  ...unsupported('Choose the tables with `table.include.list`.', [
    'table.ignore.builtin=true',
    'guardrail.collections.max=0',
  ]),
  ...unsupported('Set defaults for the user of the connector in the database.', [
    'database.initial.statements',
  ]),
  ...unsupported('There is no JDBC driver. Use the `database.*` settings.', ['driver.*']),
  ...unsupported('Lost connections are retried as `errors.max.retries` says.', [
    'internal.custom.retriable.exception',
  ]),
  ...unsupported('The position is always checked. `snapshot.mode` says what follows a gap.', [
    'internal.log.position.check.enable=true',
  ]),
  ...unsupported(
    'Keep secrets in a config provider. Those under the usual names are hidden anyway.',
    ['custom.sanitize.pattern'],
  ),
  ...unsupported(
    'A snapshot waits 10 seconds for the lock of MySQL or MariaDB, and takes none in advance in PostgreSQL. Remove the key.',
    ['snapshot.lock.timeout.ms=10000'],
  ),
}

/** PostgreSQL's. */
export const otherPostgresKeys = {
  ...otherCaptureKeys,
  ...unused('a slot that is in use is retried as `errors.max.retries` says.', [
    'slot.max.retries',
    'slot.retry.delay.ms',
  ]),
  ...harmless("PostgreSQL's log has no DDL, so Debezium writes no schema changes either.", [
    'include.schema.changes',
  ]),
  ...harmless('The columns of a table come with its changes.', ['schema.refresh.mode']),
  ...harmless('They limit the waits of the JDBC driver.', [
    'internal.create.slot.command.timeout',
    'lsn.flush.timeout.ms',
    'lsn.flush.timeout.action',
  ]),
  ...unused('the connector reads only `database.dbname`.', [
    'database.include.list',
    'database.exclude.list',
    'database.whitelist',
    'database.blacklist',
  ]),
  ...unsupported(
    'The connector confirms its offsets to the slot. Give each other reader its own slot.',
    ['flush.lsn.source=true', 'lsn.flush.mode=connector|connector_and_driver'],
  ),
  ...unsupported(
    'A slot that is ahead of the offset is a gap. `snapshot.mode` says what follows.',
    [
      'offset.mismatch.strategy=no_validation|trust_offset',
      'internal.slot.seek.to.known.offset.on.start=false',
    ],
  ),
  ...unsupported('Filter with the publication or `table.include.list`.', ['slot.stream.params']),
  ...unsupported(
    'A snapshot is one transaction at the position of the slot, and takes no locks in advance.',
    ['snapshot.isolation.mode=serializable|repeatable_read', 'snapshot.locking.mode=none'],
  ),
  ...unsupported('Read `pg_replication_slots` and `pg_description` instead.', [
    'xmin.fetch.interval.ms=0',
    'include.schema.comments=false',
  ]),
  ...unsupported(
    'Use `database.sslmode` and the PEM files `database.sslrootcert`, `.sslcert` and `.sslkey`.',
    ['database.sslfactory', 'database.ssl=false', 'database.ssl.*'],
  ),
  ...unsupported('Connections always have keep-alives. Remove the key.', [
    'database.tcpKeepAlive=true',
  ]),
}

/** MySQL's and MariaDB's. */
export const otherBinlogKeys = {
  ...otherCaptureKeys,
  ...read('The clients for `schema.history.internal.kafka.bootstrap.servers`.', [
    'schema.history.internal.producer.*',
    'schema.history.internal.consumer.*',
    'database.history.producer.*',
    'database.history.consumer.*',
  ]),
  ...harmless('The history is read to its end, however long that takes.', [
    '*.kafka.recovery.attempts',
    '*.kafka.recovery.poll.interval.ms',
    '*.kafka.query.timeout.ms',
    'schema.history.internal.kafka.create.timeout.ms',
    'schema.history.internal.kafka.buffer.batch.size',
    'schema.history.internal.memory.optimization',
  ]),
  ...harmless('Debezium sets them itself.', [
    'schema.history.internal.name',
    'schema.history.internal.connector.class',
    'schema.history.internal.connector.id',
    'schema.history.internal.prefer.ddl',
    'database.history.name',
    'database.history.connector.class',
    'database.history.connector.id',
    'database.history.prefer.ddl',
  ]),
  ...harmless(
    "They tune Debezium's driver, parser and reader. A lost connection is retried as `errors.max.retries` says.",
    [
      'connect.keep.alive',
      'connect.keep.alive.*',
      'connect.timeout.ms',
      'binlog.net.read.timeout',
      'binlog.net.write.timeout',
      'use.nongraceful.disconnect',
      'min.row.count.to.stream.results',
      'database.server.id.offset',
      'database.jdbc.driver',
      'database.protocol',
      'ddl.parser.mode',
      'ddl.parser.type',
    ],
  ),
  ...harmless('TIMESTAMP columns are read in UTC, so their instants do not depend on a zone.', [
    'database.connectionTimeZone',
    'database.serverTimezone',
    'driver.connectionTimeZone',
  ]),
  ...unused('use `database.include.list` or `database.exclude.list`.', [
    'database.dbname',
    'schema.include.list',
    'schema.exclude.list',
    'schema.whitelist',
    'schema.blacklist',
  ]),
  ...unused('events of the binlog have all values.', ['unavailable.value.placeholder']),
  ...unsupported('The history is a topic: use `schema.history.internal.kafka.topic`.', [
    'schema.history.internal=*.KafkaSchemaHistory',
    'database.history=*.KafkaDatabaseHistory',
  ]),
  ...harmless(
    'Schema changes are only published for captured databases. The history has all, so that you can capture more later.',
    ['*.store.only.captured.databases.ddl'],
  ),
  ...harmless(
    'A statement that is not understood only fails the task when a captured table needs it.',
    ['*.skip.unparseable.ddl'],
  ),
  ...unsupported('The history has the definitions of all tables. Remove the key.', [
    'internal.*.ddl.filter',
    'resolve.create.table.like.schema=true',
  ]),
  ...unsupported(
    'No event is skipped. For values that a field cannot hold, use `column.text.list` or `event.converting.failure.handling.mode`.',
    ['event.deserialization.failure.handling.mode=fail', 'inconsistent.schema.handling.mode=fail'],
  ),
  ...unsupported(
    'The transactions of all servers are read. Filter by `source.gtid` in a consumer.',
    [
      'gtid.source.includes',
      'gtid.source.excludes',
      'gtid.source.filter.dml.events=true',
      'gtid.new.channel.position=earliest',
      'gtid.ignore.on.recovery=false',
    ],
  ),
  ...unsupported(
    'There is no look-ahead for transactions that were rolled back. Use `binlog_format=ROW` and InnoDB, which do not log them.',
    ['binlog.buffer.size=0'],
  ),
  ...unsupported('Years keep their value. Use `column.text.list` and a transform.', [
    'enable.time.adjuster=false',
  ]),
  ...unsupported('Use `snapshot.locking.mode`, and a signal for the snapshot of a new table.', [
    'snapshot.minimal.locks=true',
    'snapshot.new.tables=off',
  ]),
  ...unsupported(
    'Use `database.ssl.mode` and the PEM files `database.sslrootcert`, `.sslcert` and `.sslkey`.',
    [
      'database.ssl.keystore*',
      'database.ssl.truststore*',
      'database.sslmode',
      'database.sslMode',
      'database.useSSL=false',
      'database.requireSSL=false',
      'database.verifyServerCertificate=false',
    ],
  ),
  ...unsupported(
    "Without TLS, the server's public key is always requested. Use `database.ssl.mode=verify_ca`.",
    ['database.allowPublicKeyRetrieval=true', 'driver.allowPublicKeyRetrieval=true'],
  ),
}
