import type { Suite } from '../../harness/suite.ts'
import { changedAddress } from './changed-address.ts'
import { deadNameServer } from './dead-name-server.ts'
import { resolver } from './resolver.ts'
import { backupUnclean } from './backup-unclean.ts'
import { sharedMachine } from './shared-machine.ts'
import { frozenBroker, killedBroker } from './failed-broker.ts'
import {
  firewallReload,
  kafkaBroker,
  kafkaController,
  sidecarRestart,
} from './refused-connections.ts'
import { silentHost } from './silent-host.ts'
import { silentHostServices } from './silent-host-services.ts'
import { clockSkew, failingStore, fullDisk } from './failing-machine.ts'
import { fullHeap } from './full-heap.ts'
import { isolatedBroker, lostQuorum, oneSidedRefusal, twoClusters } from './lost-contact.ts'
import { timeline } from './timeline.ts'

export const incidentSuites: readonly Suite[] = [
  // Names and addresses
  resolver,
  deadNameServer,
  changedAddress,
  silentHost,
  silentHostServices,
  // Backups, failure domains and the timeline
  backupUnclean,
  sharedMachine,
  timeline,
  // Failover
  firewallReload,
  sidecarRestart,
  killedBroker,
  frozenBroker,
  kafkaBroker,
  kafkaController,
  // What the tools report
  isolatedBroker,
  oneSidedRefusal,
  lostQuorum,
  twoClusters,
  clockSkew,
  failingStore,
  fullDisk,
  ...fullHeap,
]
