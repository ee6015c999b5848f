/** The controller's safety rules. `controllerRules` is the correct set, and a mutant replaces one rule. */

import type { Uuid } from '../../protocol/uuid.ts'
import type { PartitionImage } from '../metadata/partition-image.ts'

/** A partition that has no leader, or whose leader is about to be replaced. */
export interface Vacancy {
  readonly partition: PartitionImage
  /** The replicas and the ISR after the change that causes the election. */
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** The replicas whose broker and log directory are available. */
  readonly available: readonly number[]
}

export interface ControllerRules {
  /**
   * What a node does when a metadata record cannot be applied. It must stop: its state is now wrong, and it would make
   * decisions from that state if it were elected. KAFKA-14275.
   */
  afterFailedApply(): 'halt' | 'go-on'
  /**
   * Whether a registration comes from the process that is already registered, for example after a feature upgrade. It
   * then keeps its broker epoch, because a new epoch would fence its in-flight requests. KAFKA-16952.
   */
  isSameIncarnation(registered: Uuid, asking: Uuid): boolean
  /**
   * Whether a request has the broker's registered epoch. A delayed request from an earlier incarnation must have no
   * effect. KIP-631.
   */
  isBrokerEpochCurrent(registered: number, asking: number): boolean
  /**
   * What a new active controller does with a transaction that its predecessor left open. It must abort it. Otherwise
   * all later records would belong to the transaction and never take effect. KIP-868.
   */
  openTransaction(): 'abort' | 'leave'
  /**
   * Whether an ISR change has the current partition epoch. A delayed or duplicated request could otherwise add back a
   * replica that has since left the ISR. KIP-497.
   */
  isPartitionEpochCurrent(known: number, asking: number): boolean
  /**
   * Whether refusing an ISR for an ineligible replica raises the partition epoch. The leader commits records without that
   * replica afterwards, so a delayed copy of the request must not be accepted when the replica is eligible again. KIP-841.
   */
  readonly refusalRaisesPartitionEpoch: boolean
  /**
   * Whether a replica that joins an ISR fetched with its broker's registered epoch. The broker may have lost records in
   * a restart since an older fetch. −1 means that the leader does not know the epoch. KIP-903.
   */
  isReplicaEpochCurrent(registered: number, fetched: number): boolean
  /**
   * Whether the broker may be in an ISR: it is unfenced and not shutting down. A broker that stops while in the ISR
   * delays every acknowledgement. KIP-841.
   */
  mayBeInSync(broker: { readonly fenced: boolean; readonly inControlledShutdown: boolean }): boolean
  /**
   * Whether the last member leaves the ISR when its broker is fenced. It does if the ELR is enabled. A member that
   * stayed could lead again after a restart in which it lost records. KIP-966.
   */
  mayEmptyIsr(tracksEligible: boolean): boolean
  /**
   * Whether a leader has applied the last change of `min.insync.replicas`. With an outdated minimum and a smaller ISR, it
   * could commit records that an eligible replica lacks. `appliedOffset` is −1 before its first heartbeat in this term.
   */
  knowsMinInSync(appliedOffset: number, changeOffset: number): boolean
  /**
   * Whether the broker's previous process shut down cleanly and so lost nothing. The epoch that it reports for the
   * clean shutdown must be its latest registered one. KIP-966, KAFKA-15586.
   */
  wasStoppedCleanly(registered: number, endedCleanly: number): boolean
  /**
   * Whether an out-of-sync replica may lead when no other can, which loses acknowledged records. Only if the topic's
   * config or ElectLeaders requests it. KIP-106.
   */
  mayElectUncleanly(isAskedFor: boolean): boolean
  /** The pattern type by which a filter deletes ACLs. Only MATCH may also delete the prefixes and wildcards of a name. KIP-290. */
  patternTypeToDelete(requested: number): number
  /** Whether the change of a quota needs a record. Undefined stands for no quota, so a removal needs one too. KIP-546. */
  changesQuota(current: number | undefined, wanted: number | undefined): boolean
  /** Whether the records of valid changes of quotas are written. A request that only validates must have no effect. KIP-546. */
  writesQuotas(validateOnly: boolean): boolean
  /**
   * Whether a voter's new address is stored only after the voter has responded there. Voters fetch from their leader, so wrong
   * addresses go unnoticed until the next election, which then has no majority. KAFKA-20661.
   */
  readonly probesMovedVoters: boolean
  /**
   * Overrides the result of an election with one of the available replicas, or with −1. After −1 the election is repeated for as
   * long as a replica is available.
   */
  readonly chooseLeader?: (topic: string, vacancy: Vacancy, elected: number) => number
}

export const controllerRules: ControllerRules = {
  afterFailedApply: () => 'halt',
  isSameIncarnation: (registered, asking) => registered === asking,
  isBrokerEpochCurrent: (registered, asking) => registered === asking,
  openTransaction: () => 'abort',
  isPartitionEpochCurrent: (known, asking) => asking === known,
  refusalRaisesPartitionEpoch: true,
  isReplicaEpochCurrent: (registered, fetched) => fetched === -1 || fetched === registered,
  mayBeInSync: ({ fenced, inControlledShutdown }) => !fenced && !inControlledShutdown,
  mayEmptyIsr: (tracksEligible) => tracksEligible,
  knowsMinInSync: (appliedOffset, changeOffset) => appliedOffset >= changeOffset,
  wasStoppedCleanly: (registered, endedCleanly) => registered === endedCleanly,
  mayElectUncleanly: (isAskedFor) => isAskedFor,
  patternTypeToDelete: (requested) => requested,
  changesQuota: (current, wanted) => wanted !== current,
  writesQuotas: (validateOnly) => !validateOnly,
  probesMovedVoters: true,
}
