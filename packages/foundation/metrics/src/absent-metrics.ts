/**
 * Kafka's metrics that a node does not have, as a reason and parts of Prometheus names. The suite
 * `prometheus` requires all others.
 */
export const ABSENT_METRICS: readonly (readonly [reason: string, parts: string])[] = [
  [
    'Samsa has no such thread, queue, pool or conversion',
    `_metrics_background_ _metrics_batch_ _metrics_event_ _metrics_io_ _metrics_select_ _network_io_ manager_deadthreadcount acceptorblocked
    operationstimedout timedoutbrokerheartbeat conversions temporarymemory brokermetadatalistener yammer kafka_metrics_count`,
  ],
  ['A node stops at such an error', 'metadata_apply_error metadata_load_error'],
  ['The value is a string', 'clusterid app_info_commit app_info_version vote_directory_id'],
  [
    'Connections between nodes are counted by the listener that accepts them',
    `manager_channel_ persister_channel_ marker_channel_ alter_partition_metrics assignments_metrics forwarding heartbeat_metrics
    registration_metrics channel_metrics_connection_count channel_metrics_failed channel_metrics_successful channel_metrics_reauth`,
  ],
  [
    'Not implemented',
    `ignoredstaticvoters ignored_static_voters timesincelastheartbeat retentionsizeinpercent expiredconnectionskilledcount assignmentsmanager
    invalidmagic invalidoffsetorsequence delayedfetchmetrics handleloadsnapshot snapshotgeneratedagems replicaalterlogdirsmanager minfetchrate
    sharegroupmetrics_partitionload share_coordinator_metrics_partition_load share_coordinator_metrics_thread _write_latency _write_rate
    app_info_starttimems client_metrics node_metrics topology_description log_end_epoch unknown_voter depleted connection_accept request_size`,
  ],
]

export function isAbsent(name: string): boolean {
  return ABSENT_METRICS.some(([, parts]) => parts.split(/\s+/).some((part) => name.includes(part)))
}
