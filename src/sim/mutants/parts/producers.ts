/** Bugs in a partition's state of producers: sequences, epochs and markers. */

import { logRules } from '../../../broker/log/rules.ts'
import type { Mutant } from '../mutant.ts'
import { withLateRequests } from '../topologies.ts'

/** A retry of a stored batch is rejected as out of order instead of receiving its offsets. */
export const retryNotRecognised: Mutant = {
  name: 'redpanda-3039-retry-not-recognised',
  story:
    "The broker forgets a producer's batches, so a retry after a lost response looks like a gap. The producer gets OUT_OF_ORDER_SEQUENCE_NUMBER for records that are in the log.",
  source: 'Redpanda #3039; KIP-98',
  fault: 'a connection is lost after the append and before the response',
  invariants: ['S10 idempotence'],
  replace: () => ({ log: { findDuplicate: () => undefined } }),
}

/** The broker remembers one batch per producer, although five may be in flight. */
export const onlyTheLastBatchIsRemembered: Mutant = {
  name: 'redpanda-3077-only-the-last-batch-is-remembered',
  story:
    'The broker remembers only the last batch of each producer, although five may be in flight. After a lost connection, the retries of all earlier batches are rejected.',
  source: 'KAFKA-5494; analogous to Redpanda #3077',
  fault: 'a connection is lost with several batches in flight',
  invariants: ['S10 idempotence'],
  replace: () => ({
    log: { findDuplicate: (remembered, batch) => logRules.findDuplicate(remembered.slice(-1), batch) },
  }),
}

/** A producer snapshot with one batch for each producer, in a broker that has up to five in flight. */
export const snapshotKeepsOneBatch: Mutant = {
  name: 'kip-98-snapshot-keeps-one-batch',
  story:
    'A producer snapshot keeps only the last batch of each producer. After a restart, the retry of an earlier batch is refused as out of order, and the producer writes it again under a new epoch.',
  source: 'KIP-98; KIP-360',
  fault: 'a broker restarts with several batches in flight',
  invariants: ['S20 a damaged log is recovered', 'S10 idempotence', 'S20 storage refinement'],
  replace: () => ({ log: { snapshotBatchesMax: 1 } }),
}

/** Sequence numbers do not wrap at 2^31. */
export const sequencesDoNotWrap: Mutant = {
  name: 'kafka-7692-sequences-do-not-wrap',
  story:
    "After 2^31 records a producer's sequence number wraps to 0, as the protocol requires. The broker treats that as a gap, and the producer can never write again.",
  source: 'KAFKA-7692',
  fault: 'none: a producer that has sent many records',
  invariants: [
    'S20 a damaged log is recovered',
    'S10 idempotence',
    'S20 storage refinement',
    'L2 everything is answered',
    'S30 produces',
  ],
  replace: () => ({ log: { sequenceAfter: (sequence, count) => sequence + count } }),
}

/** Recovery does not verify the checksum of a producer snapshot. */
export const tornProducerSnapshotBelieved: Mutant = {
  name: 'kafka-9892-torn-producer-snapshot-believed',
  story:
    'Recovery trusts a producer snapshot that a power loss has torn. Retries are then appended twice, or rejected permanently.',
  source: 'analogous to KAFKA-9892',
  fault: 'a power loss with an unsynced producer snapshot',
  invariants: [
    'S20 a damaged log is recovered',
    'the broker starts on what it left',
    'S20 storage refinement',
    'S10 idempotence',
  ],
  replace: () => ({ log: { isSnapshotWhole: () => true } }),
}

/** The broker accepts batches from an earlier epoch of their producer. */
export const batchOfAnOlderEpochTaken: Mutant = {
  name: 'kip-98-batch-of-an-older-epoch-taken',
  story:
    "A producer times out on a batch and bumps its epoch. The old batch arrives late, and its sequence number happens to fit. It is appended after newer records, or acknowledged with another batch's offset.",
  source: 'KIP-98; KIP-360',
  fault: 'Produce requests are delayed beyond the delivery timeout',
  invariants: [
    'S30 produces',
    'S30 transactional produces',
    'S8 monotone epochs',
    'S1 acknowledged records survive',
    'S10 idempotence',
  ],
  replace: () => ({ log: { isFenced: () => false } }),
}

/** A verification stays valid after a marker. */
export const markerOvertakesVerification: Mutant = {
  name: 'kip-890-marker-overtakes-verification',
  story:
    'A marker is appended between the verification of a batch and its append. The batch then opens a transaction that never ends.',
  source: 'KIP-890',
  fault: 'a transaction ends during a verification',
  topology: withLateRequests(3),
  invariants: ['S14 no orphaned transactions', 'assertions of the broker hold'],
  replace: () => ({ log: { guardSurvivesMarker: () => true } }),
}

/** A batch overtakes one whose verification failed. */
export const secondBatchOvertakesTheFirst: Mutant = {
  name: 'kafka-14920-second-batch-overtakes-the-first',
  story:
    'The verification of a producer’s first batch fails, and its second batch is appended. Every retry of the first is then out of order.',
  source: 'KAFKA-14920',
  fault: 'none: the verification of the first of two batches fails',
  topology: withLateRequests(1),
  invariants: ['S10 transactions begin with their first batch'],
  replace: () => ({ log: { overtakesUnverified: () => false } }),
}

/** An unknown producer of protocol 2 may start at any sequence. */
export const transactionStartsAtAnySequence: Mutant = {
  name: 'kip-890-transaction-starts-at-any-sequence',
  story:
    'A leader accepts any sequence number from a transactional producer that it does not know. The batches before it are missing from a committed transaction.',
  source: 'KIP-890',
  fault: 'none: a producer’s first batch does not reach the leader',
  topology: withLateRequests(1),
  invariants: ['S10 transactions begin with their first batch'],
  replace: () => ({ log: { mayStartAt: () => true } }),
}

/** A marker does not postpone the expiry of its producer. */
export const markerDoesNotRenewProducer: Mutant = {
  name: 'kafka-9144-marker-does-not-renew-producer',
  story:
    'A producer expires by the time of its last batch, although a marker came later. The log forgets the marker’s epochs, and accepts a zombie.',
  source: 'KAFKA-9144',
  fault: 'none: a transaction is open for a while',
  topology: withLateRequests(1),
  invariants: ['S30 described producers', 'S10 producers expire on time'],
  replace: () => ({ log: { timestampAfterMarker: (_marker, last) => last } }),
}

/** Markers are not fenced by the coordinator epoch. */
export const markerOfAReplacedCoordinator: Mutant = {
  name: 'kip-98-marker-of-a-replaced-coordinator',
  story:
    'A partition accepts a marker from a coordinator that has been replaced. The marker ends a later transaction of the same producer.',
  source: 'KIP-98',
  fault: 'none: a marker of an earlier coordinator arrives late',
  topology: withLateRequests(1),
  invariants: ['S15 fencing', 'S12 transactions are atomic'],
  replace: () => ({ log: { isCoordinatorFenced: () => false } }),
}

/** A repeated marker ends the next transaction. */
export const lateMarkerEndsNextTransaction: Mutant = {
  name: 'kip-1228-late-marker-ends-next-transaction',
  story:
    'A partition accepts a marker with the epoch of the open transaction. In protocol 2, that marker belongs to the transaction before.',
  source: 'KIP-1228',
  fault: 'none: a marker is repeated during the next transaction',
  topology: withLateRequests(1),
  invariants: ['S12 transactions are atomic'],
  replace: () => ({ log: { isMarkerFenced: ({ markerEpoch, newestEpoch }) => markerEpoch < newestEpoch } }),
}

/** A transaction stays ended after its marker is truncated. */
export const truncatedMarkerStillCounts: Mutant = {
  name: 'log-truncated-marker-still-counts',
  story:
    'A follower truncates a marker, but keeps the transaction closed. As the leader, it shows the records to read_committed consumers, whatever their outcome.',
  source: 'constructed',
  fault: 'a leader fails with a marker that is not replicated',
  topology: withLateRequests(3),
  invariants: ['S20 a damaged log is recovered', 'S14 open transactions follow the log'],
  replace: () => ({ log: { openAfterTruncation: (remaining, before) => (before < 0 ? before : remaining) } }),
}

/** A marker of protocol 2 is fenced by its own first copy. */
export const repeatedMarkerRefused: Mutant = {
  name: 'kafka-19999-repeated-marker-refused',
  story:
    'A partition refuses a repeated marker as fenced, although no transaction is open. A coordinator that has missed the first response cannot learn that the marker is replicated.',
  source: 'KAFKA-19999',
  fault: 'none: a marker is sent twice',
  topology: withLateRequests(1),
  invariants: ['S30 transactional produces'],
  replace: () => ({
    log: {
      isMarkerFenced: ({ markerEpoch, newestEpoch, isBumped }) =>
        isBumped ? markerEpoch <= newestEpoch : markerEpoch < newestEpoch,
    },
  }),
}

/** A load derives the outcomes of transactions from a log in which a marker cannot be read. */
export const nextMarkerDecides: Mutant = {
  name: 'log-next-marker-decides',
  story:
    "A marker is damaged, and the broker is killed. Recovery builds the transaction index again without that marker, so the producer's next marker decides both transactions. Consumers get aborted records, or skip committed ones.",
  source: 'KIP-98; durability contract',
  fault: 'several wrong bytes in a marker, and a crash',
  invariants: ['S13 no outcome is guessed', 'S13 read committed'],
  topology: withLateRequests(1),
  replace: () => ({ log: { guessesNoOutcome: false } }),
}

/** A load does not replace the producer snapshot that a crash has taken from a roll. */
export const lostSnapshotStaysLost: Mutant = {
  name: 'log-lost-snapshot-stays-lost',
  story:
    'A power loss takes the producer snapshot of a new segment. Once the log start offset has reached that segment, the broker has forgotten the producers of the deleted records, and stores their retries again.',
  source: 'KIP-98; durability contract',
  fault: 'a power loss soon after a roll',
  invariants: ['S10 snapshots cover what retention deletes', 'S10 idempotence'],
  replace: () => ({ log: { restoresSnapshots: false } }),
}
