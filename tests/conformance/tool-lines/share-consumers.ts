import type { TwinStep } from '../../harness/twin-tools.ts'

const earliest = (group: string): string =>
  `kafka-configs --alter --entity-type groups --entity-name ${group} --add-config share.auto.offset.reset=earliest`
const consume = (options: string): string =>
  `kafka-console-share-consumer --topic jobs --formatter-property print.delivery=true ${options}`
/** The descriptions of the options are our own. */
const rejected = (line: string): TwinStep => [
  line,
  { clean: (text) => text.replace(/^Option +Description[^]*/m, '') },
]
/** Java's consumer does not log the records that it gives up. */
const withoutGivenUp = (text: string): string => text.replaceAll(/^WARN .* has given up .*\n/gm, '')
/**
 * Java prints `shutdown_requested` when its process ends, and the offsets of an event in the order
 * of a set.
 */
const events = (text: string): string =>
  withoutGivenUp(text)
    .replaceAll(/"timestamp":\d+|.*shutdown_requested.*\n?/g, '')
    .replaceAll(/(?<="offsets":\[)[\d,]+/g, (offsets) => offsets.split(',').sort().join())

/** The console, verifiable and performance consumers of share groups. */
export const shareConsumerLines: readonly TwinStep[] = [
  'kafka-topics --create --topic jobs',
  ['kafka-console-producer --topic jobs --sync', { stdin: 'one\ntwo\nthree\n' }],
  earliest('console-share-consumer'),
  consume('--max-messages 3 --release'),
  [consume('--max-messages 1 --reject'), { clean: withoutGivenUp }],
  consume('--max-messages 2 --formatter-property print.offset=true'),
  'kafka-share-groups --describe --group console-share-consumer',
  rejected(consume('--release --reject')),
  rejected('kafka-console-share-consumer'),
  [
    'kafka-verifiable-share-consumer --topic jobs --group-id v --offset-reset-strategy earliest --max-messages 3 --verbose --acknowledgement-mode sync --ack-pattern reject',
    { clean: events },
  ],
  earliest('perf-share-consumer'),
  [
    'kafka-share-consumer-perf-test --topic jobs --num-records 3 --timeout 60000 --show-consumer-stats --date-format yyyy',
    { clean: (text) => text.replaceAll(/\d+\.\d{4}|\d+$/gm, 'N') },
  ],
  rejected('kafka-share-consumer-perf-test --topic jobs'),
]
