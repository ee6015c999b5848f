/**
 * All replaceable rules of a broker. Each component defines its own, next to the state that they protect.
 *
 * `correctRules` is the default. A simulated broker may use a mutant's rules instead. Optional members are
 * overrides: each takes a whole decision over, as a student's code does in the course. The correct broker has none.
 */

import { type AuthenticationRules, authenticationRules } from './authentication/rules.ts'
import { type AuthorizationRules, authorizationRules } from './authorization/rules.ts'
import { type ControllerRules, controllerRules } from './controller/rules.ts'
import { type CoordinatorRules, coordinatorRules } from './coordinator/rules.ts'
import { type OffsetsRules, offsetsRules } from './groups/offsets/rules.ts'
import { type GroupRules, groupRules } from './groups/rules.ts'
import { type ShareGroupRules, shareGroupRules } from './groups/share/rules.ts'
import { type LogRules, logRules } from './log/rules.ts'
import { type MetadataRules, metadataRules } from './metadata/rules.ts'
import { type QueueRules, queueRules } from './queues/rules.ts'
import { type QuorumRules, quorumRules } from './quorum/rules.ts'
import { type SnapshotRules, snapshotRules } from './quorum/snapshots/rules.ts'
import { type QuotaRules, quotaRules } from './quotas/rules.ts'
import { type ReplicationRules, replicationRules } from './replication/rules.ts'
import { type ShareStateRules, shareStateRules } from './share-state/rules.ts'
import { type TelemetryRules, telemetryRules } from './telemetry/rules.ts'
import { type TransactionRules, transactionRules } from './transactions/rules.ts'
import { type VerificationRules, verificationRules } from './transactions/verification/rules.ts'

export interface Rules {
  readonly authentication: AuthenticationRules
  readonly authorization: AuthorizationRules
  readonly controller: ControllerRules
  readonly coordinator: CoordinatorRules
  readonly groups: GroupRules
  readonly log: LogRules
  readonly offsets: OffsetsRules
  readonly queues: QueueRules
  readonly quorum: QuorumRules
  readonly quotas: QuotaRules
  readonly snapshots: SnapshotRules
  readonly metadata: MetadataRules
  readonly replication: ReplicationRules
  readonly shareGroups: ShareGroupRules
  readonly shareState: ShareStateRules
  readonly telemetry: TelemetryRules
  readonly transactions: TransactionRules
  readonly verification: VerificationRules
}

/** The rules of the correct broker. */
export const correctRules: Rules = {
  authentication: authenticationRules,
  authorization: authorizationRules,
  controller: controllerRules,
  coordinator: coordinatorRules,
  groups: groupRules,
  log: logRules,
  offsets: offsetsRules,
  queues: queueRules,
  quorum: quorumRules,
  quotas: quotaRules,
  snapshots: snapshotRules,
  metadata: metadataRules,
  replication: replicationRules,
  shareGroups: shareGroupRules,
  shareState: shareStateRules,
  telemetry: telemetryRules,
  transactions: transactionRules,
  verification: verificationRules,
}
