import assert from 'node:assert/strict'
import { test } from 'node:test'
import { INT64_MAX } from '@samsa/protocol'
import { DEFAULT_LOG_CONFIG, parseLogConfig } from './log-config.ts'

test('topic keys are read as strings or as parsed values, and unknown or absent ones change nothing', () => {
  const expected = {
    ...DEFAULT_LOG_CONFIG,
    segmentBytes: 900,
    retentionMs: INT64_MAX,
    preallocate: true,
    compressionType: 'zstd',
    cleanupPolicy: ['compact', 'delete'],
  }
  const common = { 'compression.type': 'zstd', 'flush.ms': null, 'segment.ms': undefined, other: 1 }
  const strings = {
    'internal.segment.bytes': '900',
    'retention.ms': '9223372036854775807',
    preallocate: 'true',
    'cleanup.policy': 'compact, delete',
  }
  const parsed = {
    'segment.bytes': 900,
    'retention.ms': 2n ** 63n - 1n,
    preallocate: true,
    'cleanup.policy': ['compact', 'delete'],
  }
  for (const values of [strings, parsed])
    assert.deepEqual(parseLogConfig({ ...common, ...values }), expected)
})
