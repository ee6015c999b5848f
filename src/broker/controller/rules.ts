/** The rules of the controller. `controllerRules` is the correct book; a mutant replaces one. */

import type { Uuid } from '../../protocol/uuid.ts'

export interface ControllerRules {
  /**
   * What a node does after a metadata record could not be applied. Its state is wrong from there on, so it stops; one
   * that goes on, and is elected later, decides on a state that nobody else has. KAFKA-14275.
   */
  afterFailedApply(): 'halt' | 'go-on'
  /**
   * Whether a registration comes from the process that is registered already, which then keeps its broker epoch, as
   * after an upgrade of features: with a new epoch its running requests would be fenced. KAFKA-16952.
   */
  isSameIncarnation(registered: Uuid, asking: Uuid): boolean
  /**
   * Whether a request comes from the registered life of its broker. One of an earlier life, delivered late, must change
   * nothing. KIP-631.
   */
  isBrokerEpochCurrent(registered: number, asking: number): boolean
  /**
   * What an elected controller does with a transaction that the one before it left open: it is aborted, or every record
   * that follows belongs to it, and none of them ever counts. KIP-868.
   */
  openTransaction(): 'abort' | 'leave'
  /**
   * Whether a leader that asks for another ISR knows the partition as it is. One that does not may ask for what was right
   * before: a change that was delayed, or sent twice, would put a replica back that has left since. KIP-497.
   */
  isPartitionEpochCurrent(known: number, asking: number): boolean
  /**
   * Whether refusing an ISR for an ineligible replica raises the partition epoch. The leader commits records without that
   * replica afterwards, so a delayed copy of the request must not be accepted when the replica is eligible again. KIP-841.
   */
  readonly refusalRaisesPartitionEpoch: boolean
  /**
   * Whether a replica that is to join an ISR fetched in the registered life of its broker. One of an earlier life may have
   * lost what it had then; −1 says that its leader does not know. KIP-903.
   */
  isReplicaEpochCurrent(registered: number, fetched: number): boolean
  /**
   * Whether the broker of a replica lets it be in sync: it serves, and does not want to stop. One that is about to stop
   * would hold up every acknowledgement when it does. KIP-841, KAFKA-15021.
   */
  mayBeInSync(broker: { readonly fenced: boolean; readonly inControlledShutdown: boolean }): boolean
  /**
   * Whether the last member of an ISR leaves it when its broker goes: where eligible leader replicas say who may lead then.
   * One that stays leads again after a restart that lost records. KIP-966.
   */
  mayEmptyIsr(tracksEligible: boolean): boolean
  /**
   * Whether the process of a broker before this one stopped cleanly, and so lost nothing: the registration that it says
   * ended so is the latest there was. KIP-966, KAFKA-15586.
   */
  wasStoppedCleanly(registered: number, endedCleanly: number): boolean
  /**
   * Whether a replica that was not in sync may lead where nobody else can: records that were acknowledged are lost then.
   * Only where somebody asked for it, in the topic's settings or by ElectLeaders. KIP-106.
   */
  mayElectUncleanly(isAskedFor: boolean): boolean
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
  wasStoppedCleanly: (registered, endedCleanly) => registered === endedCleanly,
  mayElectUncleanly: (isAskedFor) => isAskedFor,
}
