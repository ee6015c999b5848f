/** The client's safety rules. `clientRules` is the correct set, and a mutant replaces one rule. */

import type { AbortedTransaction } from './fetched-records.ts'
import type { Assignor } from './group/assignors.ts'
import type { PartitionMetadata } from './metadata.ts'

export interface ClientRules {
  /**
   * Whether a producer bumps its epoch when it restarts its sequence at 0. Otherwise the broker rejects a batch as out
   * of order, or mistakes it for a duplicate and acknowledges it without appending it. KIP-360.
   */
  readonly beginsNewEpoch: boolean
  /** Whether the timeout of a call also ends its wait for metadata or for its coordinator. KIP-266. */
  readonly limitsLookups: boolean
  /** Whether a failed send is indefinite if any of its attempts may have appended the record. KAFKA-13574. */
  readonly remembersUnknownAttempts: boolean
  /** Whether a failed call is indefinite if a broker has asked for a retry, because it may have made the change first. */
  readonly remembersRetriedErrors: boolean
  /** Whether a client looks up its coordinator again after a request to it has failed. */
  readonly findsMovedCoordinator: boolean
  /** Whether a member sends all fields again after its coordinator has refused a heartbeat. KIP-848. */
  readonly repeatsRefusedHeartbeat: boolean
  /** Whether a producer retries a batch without a backoff. KIP-580, KIP-951. */
  readonly retriesAtOnce: (hasNewLeader: boolean) => boolean
  /** Overrides the assignor of a classic group's leader. The correct rules have none. */
  readonly assign?: Assignor['assign']
  /** Overrides the partitioner, to act as another client. `partitions` is not empty. */
  readonly partition?: (topic: string, key: Uint8Array | null, partitions: readonly PartitionMetadata[]) => number
  /** Overrides which batches of a fetch a `read_committed` consumer returns. The result has their base offsets. */
  readonly selectBatches?: (batches: Uint8Array, aborted: readonly AbortedTransaction[]) => ReadonlySet<number>
  /** Whether a batch fails with a retriable error before its delivery timeout, as in a client that counts retries. */
  readonly givesUp?: (batch: object, error: string) => boolean
  /** Overrides whether an error of a coordinator, of InitProducerId or of ListOffsets is retried, to act as another client. */
  readonly retries?: (api: string, code: number) => boolean | undefined
}

/** The correct rules. */
export const clientRules: ClientRules = {
  beginsNewEpoch: true,
  limitsLookups: true,
  remembersUnknownAttempts: true,
  remembersRetriedErrors: true,
  findsMovedCoordinator: true,
  repeatsRefusedHeartbeat: true,
  retriesAtOnce: (hasNewLeader) => hasNewLeader,
}
