// Differences that are intended or not yet fixed. They are reported, but the run does not fail. The list should get shorter.
import { kafkaVersion } from './release.ts'

interface KnownDifference {
  suite: string
  step: RegExp
  why: string
  /** The only release of Apache Kafka from which Samsa differs. */
  release?: string
}

const known: readonly KnownDifference[] = [
  {
    suite: 'protocol-cluster',
    step: /^ApiVersions v\d: controller$/,
    why: 'the APIs between controllers and brokers come with the cluster',
  },
  { suite: 'frames', step: /^ApiVersions v(-1|5|99|32767)$/, release: '4.3.1', why: 'ApiVersions 5 is new in Apache Kafka 4.4' },
  { suite: 'protocol-records', step: /null records/, why: 'Apache Kafka never answers; Samsa answers INVALID_RECORD' },
]

export const whyKnown = (suite: string, step: string): string | undefined =>
  known.find((each) => each.suite === suite && each.step.test(step) && (each.release === undefined || each.release === kafkaVersion()))?.why
