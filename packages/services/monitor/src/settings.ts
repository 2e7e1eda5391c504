import {
  boolean,
  ConfigError,
  int,
  list,
  oneOf,
  readKeys,
  regExp,
  string,
  topicName,
  url,
} from '@samsa/service-kit/settings'
import type { ValuesOf } from '@samsa/service-kit/settings'
import { MONITOR_TOPIC } from '@samsa/stdx/inventory'
import { partialMatch } from '@samsa/values/regex'

export const monitorKeys = {
  'cluster.name': string('local', "The name of the cluster in Burrow's API and in alerts."),
  'interval.ms': int(10_000, { min: 100 }, 'The time between two rounds.'),
  'history.ms': int(
    3_600_000,
    { min: 0 },
    'How long the lag of a group is kept. A longer history has longer steps.',
  ),
  'group.allowlist': regExp(partialMatch, 'Only groups that match are watched.'),
  'group.denylist': regExp(partialMatch, 'Groups that match are not watched.'),
  'read.commits': boolean(
    true,
    'Whether commits are read from __consumer_offsets. Otherwise offsets are polled.',
  ),
  'window.size': int(
    10,
    { min: 1, max: 1000 },
    "The number of commits that decide a status (Burrow's intervals).",
  ),
  'window.min.distance.ms': int(
    0,
    { min: 0 },
    "A commit within this time replaces the previous one (Burrow's min-distance).",
  ),
  'window.min.complete.percent': int(
    0,
    { min: 0, max: 100 },
    "A partition is OK until its window is this full (Burrow's minimum-complete).",
  ),
  'allowed.lag': int(
    0,
    { min: 0 },
    "A partition with at most this lag is OK (Burrow's allowed-lag).",
  ),
  'state.topic': topicName(
    MONITOR_TOPIC,
    'The topic for silences and alerts. It is created with the first of them.',
  ),
  'alert.history.enable': boolean(
    true,
    'Stores the open alerts and the last 100 recovered ones in that topic, for the timeline.',
  ),
  'alert.status': oneOf('WARN', ['WARN', 'ERR'], 'The lowest status of a group that is an alert.'),
  'alert.behind.ms': int(
    0,
    { min: 0 },
    'A group that is further behind is an alert, whatever its status. 0 means no limit.',
  ),
  'alert.delay.ms': int(60_000, { min: 0 }, 'How long a problem must last to become an alert.'),
  'alert.repeat.ms': int(
    14_400_000,
    { min: 0 },
    'An open alert is sent again after this time. 0 means never.',
  ),
  'alert.webhook.url': url(
    'http',
    'Receives alerts as JSON. A user and a password in it are sent as Basic credentials.',
  ),
  'alert.mail.url': url('smtp', 'The mail server, with user:password@ if it needs credentials.'),
  'alert.mail.from': string('samsa@localhost', 'The sender of mails.'),
  'alert.mail.to': list([], 'The recipients of mails.'),
}

export type Settings = ValuesOf<typeof monitorKeys>
export type MonitorConfig = Partial<Settings>

/** Adds the defaults. Throws a ConfigError if settings contradict each other. */
export function completeSettings(config: MonitorConfig): Settings {
  const values = { ...readKeys(monitorKeys), ...config }
  if ((values.alertMailUrl === undefined) !== (values.alertMailTo.length === 0))
    throw new ConfigError(
      'alert.mail.to',
      'Alerts by mail need both alert.mail.url and alert.mail.to',
    )
  return values
}
