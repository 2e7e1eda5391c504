import type { PlantedFault } from './coordinator-faults.ts'

const FAST_FAILOVER = 'server/broker/src/controller/fast-failover.ts'

/** Faults that get a live node replaced, or a dead one replaced late. */
export const fencingFaults: Readonly<Record<string, PlantedFault>> = {
  'no-failover-delay': {
    what: 'a moment of refused connections counts as a death',
    file: 'kafka/config/src/extensions/own-keys.ts',
    code: '1300,',
    broken: '100,',
    scenario: 'fencing',
    seed: 16,
  },
  'fenced-together': {
    what: 'a broker is fenced early although another one is missing too',
    file: FAST_FAILOVER,
    code: 'isMissing && other.id !== suspect.id',
    broken: 'false',
    scenario: 'fencing',
    seed: 3,
  },
  'no-witness': {
    what: 'brokers do not report a dead one',
    file: 'server/broker/src/node/start/create-lifecycle.ts',
    code: 'witness.refusingBrokers',
    broken: '[]',
    scenario: 'fencing',
    seed: 26,
  },
  'unseated-by-join': {
    what: 'an only voter resigns when a second one joins',
    file: 'server/raft/src/roles/leader.ts',
    code: 'this.#expectMajority(nowMs)\n    const offset',
    broken: 'const offset',
    scenario: 'fencing',
    seed: 1,
  },
}
