// `$scope` in a query stands for the selected job and instances.

/** The unit is Grafana's. A panel without a legend shows one number. */
export type Panel = readonly [title: string, unit: string, query: string, legend?: string]

export interface Dashboard {
  readonly title: string
  /** The job and the instances are chosen among those that have this metric. */
  readonly metric: string
  readonly panels: readonly Panel[]
}

const of = (metric: string, labels?: string): string =>
  `${metric}{$scope${labels === undefined ? '' : `,${labels}`}}`
const rate = (metric: string, labels?: string): string =>
  `rate(${of(metric, labels)}[$__rate_interval])`
const topics = (name: string): string =>
  `topk(10, sum by (topic) (${rate(`kafka_server_brokertopicmetrics_${name}_total`, 'topic!=""')}))`
const time = (name: string, request: string): string =>
  of(`kafka_network_requestmetrics_${name}timems`, `request="${request}",quantile="0.99"`)
const controller = (name: string): string => of(`kafka_controller_kafkacontroller_${name}`)
const replicas = (name: string): string => of(`kafka_server_replicamanager_${name}`)
/** Several monitors may watch one cluster. */
const groups = (query: string): string =>
  `topk(20, max by (consumergroup) (sum by (instance, consumergroup) (${query})))`
const connectors = (name: string): string => `sum by (connector) (${rate(`kafka_connect_${name}`)})`

export const dashboards: Readonly<Record<string, Dashboard>> = {
  cluster: {
    title: 'Samsa: cluster',
    metric: 'kafka_server_raft_metrics_current_epoch',
    panels: [
      ['Brokers', 'none', `max(${controller('activebrokercount')})`],
      ['Active controllers', 'none', `sum(${controller('activecontrollercount')})`],
      ['Partitions', 'none', `max(${controller('globalpartitioncount')})`],
      ['Offline', 'none', `max(${controller('offlinepartitionscount')})`],
      ['Below min ISR', 'none', `sum(${replicas('underminisrpartitioncount')})`],
      ['Under-replicated', 'none', `sum(${replicas('underreplicatedpartitions')})`],
      ['Records in', 'cps', topics('messagesin'), 'topic'],
      ['Bytes in', 'Bps', topics('bytesin'), 'topic'],
      ['Bytes out', 'Bps', topics('bytesout'), 'topic'],
      [
        'Requests',
        'reqps',
        `sum by (request) (${rate('kafka_network_requestmetrics_requests_total', 'request!="Fetch"')})`,
        'request',
      ],
      [
        'Errors',
        'cps',
        `sum by (error) (${rate('kafka_network_requestmetrics_errors_total', 'error!="NONE"')})`,
        'error',
      ],
      [
        'Connections',
        'none',
        `sum by (listener) (${of('kafka_server_socket_server_metrics_connection_count')})`,
        'listener',
      ],
      ['Produce, 99th percentile', 'ms', time('total', 'Produce'), 'instance'],
      [
        'Produce waiting for replicas, 99th percentile',
        'ms',
        time('remote', 'Produce'),
        'instance',
      ],
      ['Fetch without waiting, 99th percentile', 'ms', time('local', 'FetchConsumer'), 'instance'],
      ['Leaders', 'none', replicas('leadercount'), 'instance'],
      [
        'Follower lag in records',
        'short',
        of('kafka_server_replicafetchermanager_maxlag'),
        'instance',
      ],
      ['ISR shrinks', 'cps', rate('kafka_server_replicamanager_isrshrinks_total'), 'instance'],
      [
        'Largest topics',
        'bytes',
        `topk(10, sum by (topic) (${of('kafka_log_log_size')}))`,
        'topic',
      ],
      ['Free space', 'bytes', of('samsa_log_directory_usable_bytes'), 'instance logDirectory'],
      [
        'Disk calls, 99th percentile',
        'ms',
        of('samsa_log_directory_call_time_ms', 'quantile="0.99"'),
        'instance logDirectory call',
      ],
      [
        'Oldest open disk call',
        'ms',
        of('samsa_log_directory_oldest_call_ms'),
        'instance logDirectory',
      ],
      [
        'Queued for the disk',
        'bytes',
        of('samsa_log_directory_queued_bytes'),
        'instance logDirectory',
      ],
      [
        'Event loop busy',
        'percentunit',
        `1 - ${of('kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent')}`,
        'instance',
      ],
      ['CPU cores', 'none', rate('process_cpu_seconds_total'), 'instance'],
      ['Memory', 'bytes', of('process_resident_memory_bytes'), 'instance'],
      ['Garbage collection', 'percentunit', rate('jvm_gc_collection_seconds_sum'), 'instance'],
      ['Quorum epoch', 'none', of('kafka_server_raft_metrics_current_epoch'), 'instance'],
      [
        'Metadata commit latency',
        'ms',
        of('kafka_server_raft_metrics_commit_latency_avg'),
        'instance',
      ],
      [
        'Age of the applied metadata',
        'ms',
        of('kafka_server_broker_metadata_metrics_last_applied_record_lag_ms'),
        'instance',
      ],
    ],
  },
  groups: {
    title: 'Samsa: consumer groups',
    metric: 'samsa_monitor_up',
    panels: [
      ['Lag in records', 'short', groups(of('kafka_consumergroup_lag_sum')), 'consumergroup'],
      ['Time behind', 's', groups(of('samsa_consumergroup_behind_seconds')), 'consumergroup'],
      [
        'Time to catch up',
        's',
        groups(of('samsa_consumergroup_catch_up_seconds')),
        'consumergroup',
      ],
      [
        'Records committed',
        'cps',
        groups(
          `clamp_min(deriv(${of('kafka_consumergroup_current_offset_sum')}[$__rate_interval]), 0)`,
        ),
        'consumergroup',
      ],
      ['Members', 'none', groups(of('kafka_consumergroup_members')), 'consumergroup'],
      [
        'Status: 1 OK, 2 WARN, 3 ERR',
        'none',
        `topk(20, ${of('burrow_kafka_consumer_status')})`,
        'consumer_group',
      ],
    ],
  },
  connect: {
    title: 'Samsa: Connect',
    metric: 'kafka_connect_worker_metrics_connector_count',
    panels: [
      [
        'Tasks',
        'none',
        `sum by (status) (${of('kafka_connect_connector_task_metrics_status')})`,
        'status',
      ],
      ['Task failures', 'cps', connectors('connector_task_metrics_failure_total'), 'connector'],
      ['Tasks by worker', 'none', of('kafka_connect_worker_metrics_task_count'), 'instance'],
      [
        'Records from sources',
        'cps',
        connectors('source_task_metrics_source_record_write_total'),
        'connector',
      ],
      [
        'Records to sinks',
        'cps',
        connectors('sink_task_metrics_sink_record_send_total'),
        'connector',
      ],
      [
        'Sink lag in records',
        'short',
        `max by (connector) (${of('kafka_connect_sink_task_metrics_sink_record_lag_max')})`,
        'connector',
      ],
      [
        'Capture lag in time',
        'ms',
        `max by (connector) (${of('kafka_connect_plugins_milliseconds_behind_source')})`,
        'connector',
      ],
      [
        'Capture lag in bytes',
        'bytes',
        `max by (connector) (${of('kafka_connect_plugins_bytes_behind_source')})`,
        'connector',
      ],
    ],
  },
}
