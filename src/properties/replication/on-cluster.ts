/** What the properties of this folder share: the cluster, the simulator's invariants that judge it, and its recovery. */

import type * as fc from 'fast-check'
import * as disk from '../../sim/invariants/disk/table.ts'
import type { AnyInvariant } from '../../sim/invariants/invariant.ts'
import {
  answersComeWhenTheyCan,
  expiredRecordsGo,
  leftoversGo,
  recordsAreFlushed,
  timeoutsHaveACause,
} from '../../sim/invariants/progress/table.ts'
import * as records from '../../sim/invariants/records/table.ts'
import * as replicas from '../../sim/invariants/replicas/table.ts'
import * as replication from '../../sim/invariants/replication/table.ts'
import {
  fetches,
  incrementalResponses,
  listedOffsets,
  produces,
  recordDeletions,
} from '../../sim/invariants/responses/table.ts'
import { readCommitted, truncatedTransactions } from '../../sim/invariants/transactions/read-committed.ts'
import { transactionsAreVerified } from '../../sim/invariants/transactions/verifications.ts'
import type { Description } from '../harness/property.ts'
import { type Commands, stateful } from '../harness/stateful.ts'
import { Cluster } from './cluster.ts'
import { recover } from './recovery.ts'
import { describeSetup, type Setup } from './setup.ts'

const invariants: readonly AnyInvariant[] = [
  ...[replicas, records, replication].flatMap((table) => Object.values(table)),
  ...[produces, fetches, incrementalResponses, listedOffsets],
  ...[recordDeletions, readCommitted, truncatedTransactions, transactionsAreVerified],
  ...[answersComeWhenTheyCan, timeoutsHaveACause, expiredRecordsGo, leftoversGo, recordsAreFlushed],
  ...[disk.problemsHaveACause, disk.checkpointsAreTrue],
]

interface Definition extends Description {
  readonly setup: fc.Arbitrary<Setup>
  readonly stepsMax: number
  readonly commands: Commands<Cluster>
}

export function onCluster(definition: Definition) {
  return stateful({
    ...definition,
    start: (setup, context) => new Cluster(setup, context, invariants).boot(),
    describe: describeSetup,
    finish: recover,
    ending: 'all faults end; each leader then gets a record and a DeleteRecords, and the brokers shut down',
  })
}
