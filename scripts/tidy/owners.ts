import { codeOf } from './sources.ts'
import type { Finding, Source } from './sources.ts'

interface Ownership {
  /** The folder in which the rule applies. */
  readonly within: string
  /** The files and folders that may have the code. */
  readonly owners: readonly string[]
  readonly code: RegExp
  /** Whether strings and comments count as code. */
  readonly inStrings?: true
  readonly what: string
}

const V8_FLAGS = 'packages/foundation/node-runtime/src/v8-flags.ts'

/** Calls that only some sources may make, so that their rules have one owner. */
const OWNED: readonly Ownership[] = [
  {
    within: 'packages/server/broker/',
    owners: ['packages/server/broker/src/replicas/partitions/partition-leader.ts'],
    code: /\.(appendBriefly|appendChecked|maybeIncrementHighWatermark)\(/,
    what: 'only PartitionLeader writes to a partition that this node leads and moves its high watermark',
  },
  {
    within: 'packages/',
    owners: [
      'packages/kafka/protocol/src/compression/zlib-',
      'packages/foundation/node-runtime/src/read-buffer.ts',
      'packages/foundation/node-runtime/src/tls/server-handshake.ts',
    ],
    code: /\b_(handle|writeState|readableState|writableState|tlsError)\b|\bprocess\.binding\b/,
    inStrings: true,
    what: "a private name of Node's needs a fallback and a row in docs/internals/private-interfaces.md",
  },
  {
    within: 'packages/',
    owners: [V8_FLAGS],
    code: /\bsetFlagsFromString\b/,
    what: `only ${V8_FLAGS} sets flags of V8`,
  },
  {
    within: 'packages/',
    owners: [
      V8_FLAGS,
      'packages/foundation/node-runtime/src/index.ts',
      'packages/apps/cli/',
      // These two only do it for the `samsa` command.
      'packages/apps/platform/src/connect/service.ts',
      'packages/apps/platform/src/threads/spare-worker.ts',
      // Only with `young.generation.limit.enabled`, which is off by default.
      'packages/clients/streams/src/instance/kafka-streams.ts',
    ],
    code: /\b(limitYoungGeneration|honorThreadHeapLimits|optimizeEarly|collectLessOften|tuneForConnectorTasks)\b/,
    what: 'a library must not change the flags of V8 in the process of its user',
  },
  {
    within: 'packages/',
    owners: ['packages/apps/platform/src/heap-limit.ts', 'packages/apps/samsa/src/main.ts'],
    code: /\b(execve|fitHeapToContainer)\b/,
    what: 'only the samsa command replaces its process to set the limit of the heap',
  },
  {
    within: 'packages/',
    owners: [
      'packages/services/',
      'packages/connect/',
      'packages/apps/platform/src/connect/service.ts',
    ],
    code: /\b(new (Gateway|MonitorApi|ConsoleServer|DelayScheduler)|startRegistry|startWorker)\(/,
    what: 'a host starts a service by its definition (service.ts), so that it is wired once',
  },
]

export function ownerFindings(
  sources: ReadonlyMap<string, Pick<Source, 'path' | 'isTest' | 'lines'>>,
): Finding[] {
  const found: Finding[] = []
  for (const { path, isTest, lines } of sources.values()) {
    for (const { within, owners, code, inStrings, what } of OWNED) {
      const isExempt = isTest || owners.some((owner) => path.startsWith(owner))
      if (isExempt || !path.startsWith(within)) continue
      lines.forEach((line, index) => {
        if (code.test(inStrings ? line : codeOf(line))) found.push({ path, line: index + 1, what })
      })
    }
  }
  return found
}
