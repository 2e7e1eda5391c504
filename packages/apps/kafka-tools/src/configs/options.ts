import type { JoptSpec } from '../options/jopt-option.ts'
import { helpAndVersion, requiredServer } from '../options/usual-options.ts'

export const configOptions: readonly JoptSpec[] = [
  ...helpAndVersion,
  requiredServer('The Kafka servers to connect to.'),
  {
    names: ['bootstrap-controller'],
    description: 'The Kafka controllers to connect to.',
    placeholder: 'controller to connect to',
  },
  {
    names: ['command-config'],
    description:
      'Property file containing configs to be passed to Admin Client. This is used only with --bootstrap-server option for describing and altering broker configs.',
    placeholder: 'command config property file',
  },
  { names: ['alter'], description: 'Alter the configuration for the entity.' },
  { names: ['describe'], description: 'List configs for the given entity.' },
  {
    names: ['all'],
    description: 'List all configs for the given entity, including static configs if available.',
  },
  {
    names: ['entity-type'],
    description:
      'Type of entity (topics/clients/users/brokers/broker-loggers/ips/client-metrics/groups)',
    argument: 'required',
  },
  {
    names: ['entity-name'],
    description:
      'Name of entity (topic name/client id/user principal name/broker id/ip/client metrics/group id)',
    argument: 'required',
  },
  {
    names: ['entity-default'],
    description:
      'Default entity name for clients/users/brokers/ips (applies to corresponding entity type)',
  },
  {
    names: ['add-config'],
    description:
      "Key Value pairs of configs to add. Square brackets can be used to group values which contain commas: 'k1=v1,k2=[v1,v2,v2],k3=v3'. The following is a list of valid configurations: For entity-type 'topics': \n\tcleanup.policy\n\tcompression.gzip.level\n\tcompression.lz4.level\n\tcompression.type\n\tcompression.zstd.level\n\tdelete.retention.ms\n\terrors.deadletterqueue.group.enable\n\tfile.delete.delay.ms\n\tflush.messages\n\tflush.ms\n\tfollower.replication.throttled.replicas\n\tindex.interval.bytes\n\tleader.replication.throttled.replicas\n\tlocal.retention.bytes\n\tlocal.retention.ms\n\tmax.compaction.lag.ms\n\tmax.decompressed.message.bytes\n\tmax.message.bytes\n\tmessage.timestamp.after.max.ms\n\tmessage.timestamp.before.max.ms\n\tmessage.timestamp.type\n\tmin.cleanable.dirty.ratio\n\tmin.compaction.lag.ms\n\tmin.insync.replicas\n\tpreallocate\n\tremote.copy.lag.bytes\n\tremote.copy.lag.ms\n\tremote.log.copy.disable\n\tremote.log.delete.on.disable\n\tremote.storage.enable\n\tretention.bytes\n\tretention.ms\n\tsegment.bytes\n\tsegment.index.bytes\n\tsegment.jitter.ms\n\tsegment.ms\n\tunclean.leader.election.enable\nFor entity-type 'brokers': \n\tbackground.threads\n\tcompression.gzip.level\n\tcompression.lz4.level\n\tcompression.type\n\tcompression.zstd.level\n\tconfig.providers\n\tcordoned.log.dirs\n\terrors.deadletterqueue.auto.create.topics.enable\n\terrors.deadletterqueue.topic.name.prefix\n\tfollower.fetch.last.tiered.offset.enable\n\tfollower.replication.throttled.rate\n\tgroup.consumer.assignment.interval.ms\n\tgroup.consumer.assignor.offload.enable\n\tgroup.coordinator.cached.buffer.max.bytes\n\tgroup.share.assignment.interval.ms\n\tgroup.share.assignor.offload.enable\n\tgroup.streams.assignment.interval.ms\n\tgroup.streams.assignor.offload.enable\n\tleader.replication.throttled.rate\n\tlistener.security.protocol.map\n\tlisteners\n\tlog.cleaner.backoff.ms\n\tlog.cleaner.dedupe.buffer.size\n\tlog.cleaner.delete.retention.ms\n\tlog.cleaner.io.buffer.load.factor\n\tlog.cleaner.io.buffer.size\n\tlog.cleaner.io.max.bytes.per.second\n\tlog.cleaner.max.compaction.lag.ms\n\tlog.cleaner.min.cleanable.ratio\n\tlog.cleaner.min.compaction.lag.ms\n\tlog.cleaner.threads\n\tlog.cleanup.policy\n\tlog.flush.interval.messages\n\tlog.flush.interval.ms\n\tlog.index.interval.bytes\n\tlog.index.size.max.bytes\n\tlog.local.retention.bytes\n\tlog.local.retention.ms\n\tlog.message.timestamp.after.max.ms\n\tlog.message.timestamp.before.max.ms\n\tlog.message.timestamp.type\n\tlog.preallocate\n\tlog.remote.copy.lag.bytes\n\tlog.remote.copy.lag.ms\n\tlog.retention.bytes\n\tlog.retention.ms\n\tlog.roll.jitter.ms\n\tlog.roll.ms\n\tlog.segment.bytes\n\tlog.segment.delete.delay.ms\n\tmax.connection.creation.rate\n\tmax.connections\n\tmax.connections.per.ip\n\tmax.connections.per.ip.overrides\n\tmax.decompressed.message.bytes\n\tmessage.max.bytes\n\tmetric.reporters\n\tmin.insync.replicas\n\tnum.io.threads\n\tnum.network.threads\n\tnum.recovery.threads.per.data.dir\n\tnum.replica.fetchers\n\tprincipal.builder.class\n\tproducer.id.expiration.ms\n\tremote.fetch.max.wait.ms\n\tremote.list.offsets.request.timeout.ms\n\tremote.log.index.file.cache.total.size.bytes\n\tremote.log.manager.copier.thread.pool.size\n\tremote.log.manager.copy.max.bytes.per.second\n\tremote.log.manager.expiration.thread.pool.size\n\tremote.log.manager.fetch.max.bytes.per.second\n\tremote.log.manager.follower.thread.pool.size\n\tremote.log.reader.threads\n\treplica.alter.log.dirs.io.max.bytes.per.second\n\tsasl.enabled.mechanisms\n\tsasl.jaas.config\n\tsasl.kerberos.kinit.cmd\n\tsasl.kerberos.min.time.before.relogin\n\tsasl.kerberos.principal.to.local.rules\n\tsasl.kerberos.service.name\n\tsasl.kerberos.ticket.renew.jitter\n\tsasl.kerberos.ticket.renew.window.factor\n\tsasl.login.refresh.buffer.seconds\n\tsasl.login.refresh.min.period.seconds\n\tsasl.login.refresh.window.factor\n\tsasl.login.refresh.window.jitter\n\tsasl.mechanism.inter.broker.protocol\n\tshare.coordinator.cached.buffer.max.bytes\n\tssl.cipher.suites\n\tssl.client.auth\n\tssl.enabled.protocols\n\tssl.endpoint.identification.algorithm\n\tssl.engine.factory.class\n\tssl.key.password\n\tssl.keymanager.algorithm\n\tssl.keystore.certificate.chain\n\tssl.keystore.key\n\tssl.keystore.location\n\tssl.keystore.password\n\tssl.keystore.type\n\tssl.protocol\n\tssl.provider\n\tssl.secure.random.implementation\n\tssl.trustmanager.algorithm\n\tssl.truststore.certificates\n\tssl.truststore.location\n\tssl.truststore.password\n\tssl.truststore.type\n\ttransaction.partition.verification.enable\n\tunclean.leader.election.enable\nFor entity-type 'users': \n\tSCRAM-SHA-256\n\tSCRAM-SHA-512\n\tconsumer_byte_rate\n\tcontroller_mutation_rate\n\tproducer_byte_rate\n\trequest_percentage\nFor entity-type 'clients': \n\tconsumer_byte_rate\n\tcontroller_mutation_rate\n\tproducer_byte_rate\n\trequest_percentage\nFor entity-type 'ips': \n\tconnection_creation_rate\nFor entity-type 'client-metrics': \n\tinterval.ms\n\tmatch\n\tmetrics\nFor entity-type 'groups': \n\tconsumer.assignment.interval.ms\n\tconsumer.assignor.offload.enable\n\tconsumer.heartbeat.interval.ms\n\tconsumer.session.timeout.ms\n\terrors.deadletterqueue.copy.record.enable\n\terrors.deadletterqueue.topic.name\n\tshare.assignment.interval.ms\n\tshare.assignor.offload.enable\n\tshare.auto.offset.reset\n\tshare.delivery.count.limit\n\tshare.heartbeat.interval.ms\n\tshare.isolation.level\n\tshare.partition.max.record.locks\n\tshare.record.lock.duration.ms\n\tshare.renew.acknowledge.enable\n\tshare.session.timeout.ms\n\tstreams.acceptable.recovery.lag\n\tstreams.assignment.interval.ms\n\tstreams.assignor.name\n\tstreams.assignor.offload.enable\n\tstreams.heartbeat.interval.ms\n\tstreams.initial.rebalance.delay.ms\n\tstreams.num.standby.replicas\n\tstreams.num.warmup.replicas\n\tstreams.rack.aware.assignment.tags\n\tstreams.session.timeout.ms\n\tstreams.task.offset.interval.ms\nEntity types 'users' and 'clients' may be specified together to update config for clients of a specific user.",
    argument: 'required',
  },
  {
    names: ['add-config-file'],
    description:
      'Path to a properties file with configs to add. See add-config for a list of valid configurations.',
    argument: 'required',
  },
  {
    names: ['delete-config'],
    description: "config keys to remove 'k1,k2'",
    argument: 'required',
    separator: ',',
  },
  { names: ['topic'], description: "The topic's name.", argument: 'required' },
  { names: ['client'], description: "The client's ID.", argument: 'required' },
  { names: ['client-defaults'], description: 'The config defaults for all clients.' },
  { names: ['user'], description: "The user's principal name.", argument: 'required' },
  { names: ['user-defaults'], description: 'The config defaults for all users.' },
  { names: ['broker'], description: "The broker's ID.", argument: 'required' },
  { names: ['broker-defaults'], description: 'The config defaults for all brokers.' },
  {
    names: ['broker-logger'],
    description: "The broker's ID for its logger config.",
    argument: 'required',
  },
  { names: ['ip-defaults'], description: 'The config defaults for all IPs.' },
  { names: ['ip'], description: 'The IP address.', argument: 'required' },
  { names: ['group'], description: "The group's ID.", argument: 'required' },
  {
    names: ['client-metrics'],
    description: 'The client metrics config resource name.',
    argument: 'required',
  },
]
