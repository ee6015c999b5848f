/** Bugs in the quorum and its snapshots. */

import type { Mutant } from '../mutant.ts'

/** With one voter: a metadata record counts as committed before it is flushed. */
export const answeredBeforeFlushed: Mutant = {
  name: 'kafka-10533-answered-before-flushed',
  story:
    'The metadata log treats records in the page cache as committed. A topic or producer id is confirmed to the client and then lost in a power failure.',
  source: 'KAFKA-10533',
  fault: 'a power loss right after a response',
  invariants: ['S3 leader completeness', 'S1 acknowledged records survive', 'S1 committed by a majority'],
  replace: () => ({ quorum: { heldEnd: (log) => log.endOffset } }),
}

/** With three voters: followers report unflushed records, and the leader commits them. */
export const majorityInPageCaches: Mutant = {
  name: 'kafka-10533-a-majority-in-page-caches',
  story:
    'Voters count records that are only in the page cache. If a majority loses power at the same time, committed records are lost.',
  source: 'KAFKA-10533',
  fault: 'a power loss of voters that hold unflushed records',
  topology: { controllers: 3 },
  invariants: [
    'S3 leader completeness',
    'S1 committed by a majority',
    'S2 log matching',
    'S7 metadata matching',
    'S6 election safety',
  ],
  replace: () => ({ quorum: { heldEnd: (log) => log.endOffset } }),
}

/** A restarted quorum leader resumes leading in the same epoch. */
export const leadsAgainInItsEpoch: Mutant = {
  name: 'kafka-10527-leads-again-in-its-epoch',
  story:
    'A quorum leader loses power and resumes as leader of the same epoch, without the unflushed end of its log. It assigns the same offsets to different records.',
  source: 'KAFKA-10527; Raft §5.2',
  fault: 'the leader loses power or is killed, and restarts quickly',
  topology: { controllers: 3 },
  invariants: ['S6 election safety', 'S3 leader completeness', 'S2 log matching'],
  replace: () => ({ quorum: { leadsAgainAfterRestart: true } }),
}

/** The high watermark advances before a record of the leader's epoch is on a majority (Raft, figure 8). */
export const committedBeforeItsOwnEpoch: Mutant = {
  name: 'kafka-12619-committed-before-its-own-epoch',
  story:
    'A new leader commits records of earlier epochs before a majority has a record of its own epoch. A voter without those records can still be elected, and truncates them.',
  source: 'KAFKA-12619; Raft §5.4.2, figure 8',
  fault: 'several elections in a row, in which some leaders reach only a minority',
  topology: { controllers: 3 },
  invariants: ['S3 leader completeness', 'S1 committed by a majority', 'S2 log matching', 'S7 metadata matching'],
  replace: () => ({ quorum: { mayCommit: (offset, epochStart) => offset >= epochStart } }),
}

/** A voter responds to a Vote request before it persists its vote. */
export const answersBeforeItPersists: Mutant = {
  name: 'raft-answers-before-it-persists',
  story:
    'A voter grants a vote before persisting it. After a power loss it has forgotten the vote, and votes for another candidate in the same epoch.',
  source: 'Raft §5.2 (persistent state)',
  fault: 'a power loss right after a vote',
  topology: { controllers: 3 },
  invariants: ['S6 election safety'],
  replace: () => ({ quorum: { voteSteps: ['answer-vote', 'persist-vote'] } }),
}

/** A voter grants its vote without checking the candidate's log. */
export const votesForALogThatLacksRecords: Mutant = {
  name: 'raft-votes-for-a-log-that-lacks-records',
  story:
    'A voter grants its vote to the first candidate without comparing logs. A node that missed committed records is elected, and those records are lost.',
  source: 'Raft §5.4.1',
  fault: 'a voter is cut off or down while records are committed, and then becomes a candidate',
  topology: { controllers: 3 },
  invariants: [
    'S3 leader completeness',
    'S1 committed by a majority',
    'S2 log matching',
    'S7 metadata matching',
    'S1 acknowledged records survive',
    'the broker does not throw',
    'S6 votes follow the rules',
  ],
  replace: () => ({ quorum: { isUpToDate: () => true } }),
}

/** A quorum leader does not resign when a majority stops fetching from it. */
export const leadsNobodyForEver: Mutant = {
  name: 'kafka-15489-leads-nobody-for-ever',
  story:
    'A quorum leader that is cut off from the majority never resigns. Nodes that still reach it are directed to a leader that cannot commit anything.',
  source: 'KAFKA-15489',
  fault: 'a leader that stays cut off from the other voters',
  topology: { controllers: 3 },
  invariants: ['L3 isolated leaders resign', 'L3 the quorum has a leader and keeps it'],
  replace: () => ({ quorum: { resignsWithoutMajority: false } }),
}

/** A voter starts an election without a pre-vote. */
export const epochsWithoutEnd: Mutant = {
  name: 'kip-996-epochs-without-end',
  story:
    'A voter that receives no messages keeps starting elections with higher epochs. The other voters do receive its requests, so every leader is deposed.',
  source: 'KIP-996',
  fault: 'a voter that can send but not receive',
  topology: { controllers: 3 },
  invariants: ['S6 votes follow the rules', 'L3 the quorum has a leader and keeps it', 'L2 everything is answered'],
  replace: () => ({ quorum: { asksBeforeStanding: false } }),
}

/** A snapshot's id has its last offset instead of its end offset. */
export const snapshotNamedAfterItsLastRecord: Mutant = {
  name: 'kafka-14618-snapshot-named-after-its-last-record',
  story:
    'A snapshot is named after its last record instead of the next offset. A node that loads it applies that record twice.',
  source: 'KAFKA-14618; KIP-630',
  fault: 'a snapshot is written',
  topology: { controllers: 3 },
  invariants: ['S22 snapshots', 'S7 metadata matching', 'S20 problems have a cause', 'assertions of the broker hold'],
  replace: () => ({ snapshots: { idOf: ({ offset, epoch }) => ({ endOffset: offset, epoch }) } }),
}

/** A voter accepts messages from the leader of an earlier epoch. */
export const followsADeposedLeader: Mutant = {
  name: 'kafka-6082-follows-a-deposed-leader',
  story: 'A delayed message from a former leader makes a node follow that leader again, in an epoch that has ended.',
  source: 'Raft §5.1; analogous to KAFKA-6082',
  fault: 'messages of a leader are delayed until another leader is elected',
  topology: { controllers: 3 },
  invariants: [
    'S24 peers are understood',
    'S8 monotone epochs of the quorum',
    'S6 election safety',
    'S2 log matching',
    'assertions of the broker hold',
  ],
  replace: () => ({ quorum: { isDeposed: () => false } }),
}

/** The metadata log deletes old records even if no snapshot covers them. */
export const metadataTrimmedLikeATopic: Mutant = {
  name: 'kafka-14238-metadata-trimmed-like-a-topic',
  story:
    'Topic retention is applied to the metadata log and deletes records that no snapshot covers yet. A node that starts or catches up never sees them.',
  source: 'KAFKA-14238',
  fault: 'none: a log that is long enough to be trimmed',
  topology: { controllers: 3 },
  invariants: ['S22 snapshots'],
  replace: () => ({ quorum: { trimmedStart: (_snapshotEnd, committedEnd) => committedEnd } }),
}

/** A voter accepts a Fetch response to a request from an earlier epoch or role. */
export const takesAnswersToAnEarlierRole: Mutant = {
  name: 'raft-takes-answers-to-an-earlier-role',
  story:
    'A node accepts the response to a fetch that it sent to a former leader in an earlier epoch, and truncates or extends its log accordingly.',
  source: 'KIP-595; Raft §5.3',
  fault: 'a fetch response is delayed while another leader is elected',
  topology: { controllers: 3 },
  invariants: [
    'S20 problems have a cause',
    'S2 followers copy their leader',
    'S2 log matching',
    'S1 committed by a majority',
    'S3 leader completeness',
    'S7 metadata matching',
    'assertions of the broker hold',
    // A node refuses to truncate committed records, and halts. The current leader never asks it to.
    'the broker starts on what it left',
  ],
  replace: () => ({ quorum: { ignoresStaleFetches: false } }),
}

/** A former quorum leader appends a decision that it made in an earlier epoch. */
export const decidesAfterItWasDeposed: Mutant = {
  name: 'kafka-6082-decides-after-it-was-deposed',
  story:
    'A former controller appends decisions that it made while it was still the leader. Its log gets records that no leader wrote.',
  source: 'analogous to KAFKA-6082',
  fault: 'a leader is deposed while it decides',
  topology: { controllers: 3 },
  invariants: [
    'S2 only the leader appends',
    // If the real leader has also appended a record at that offset.
    'S2 followers copy their leader',
    'S2 log matching',
    'S6 election safety',
    'S1 committed by a majority',
    'S7 metadata matching',
    'assertions of the broker hold',
  ],
  replace: () => ({ quorum: { mayAppend: () => true } }),
}

/** A voter formats its empty directory and votes at once. */
export const wipedVoterVotes: Mutant = {
  name: 'samsa-wiped-voter-votes',
  story:
    'A controller loses its disk and is started with its usual command. Every log is more recent than its empty one, so it helps to elect a leader that lacks what it had acknowledged. Committed topics vanish.',
  source: 'a bug that samsa had; Raft §5.4.1',
  fault: 'a voter returns with an empty disk during an election',
  topology: { controllers: 3, brokers: 1 },
  invariants: ['S6 votes follow the rules'],
  replace: () => ({ quorum: { distrustsEmptyVoters: false } }),
}

/** A leader that has removed itself still counts its own log towards commits. */
export const removedLeaderCountsItself: Mutant = {
  name: 'raft-removed-leader-counts-itself',
  story:
    'The leader commits its removal with a minority of the remaining voters. If that minority fails, the committed records are on no voter.',
  source: 'Raft thesis §4.2.2',
  fault: 'the leader is removed from the voters',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S1 committed by a majority'],
  replace: () => ({ quorum: { committers: (voters, leaderId) => [...new Set([...voters, leaderId])] } }),
}

/** A leader changes the voters while the previous change is not committed. */
export const overlappingVoterChanges: Mutant = {
  name: 'raft-overlapping-voter-changes',
  story:
    'Two voters are added or removed in quick succession. A majority of the newest set need not overlap one of the last committed set, so each can elect a leader.',
  source: 'Raft thesis §4.1',
  fault: 'two changes of the voters at once',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 voters change one at a time', 'S6 voters change as requested'],
  replace: () => ({ quorum: { mayChangeVoters: () => true } }),
}

/** A node counts as a voter whatever its directory is. */
export const voterKnownById: Mutant = {
  name: 'kip-853-voter-known-by-id',
  story:
    'A controller of a dynamic quorum returns with an empty disk, and takes requests to its former directory for its own. It votes for candidates that lack what it had acknowledged.',
  source: 'KIP-853',
  fault: 'a voter returns with an empty disk during an election',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 nodes follow the voters in their logs', 'S6 votes follow the rules', 'S1 committed by a majority'],
  replace: () => ({ quorum: { isSameDirectory: () => true } }),
}

/** A controller takes its settings for the voters, although its directory has belonged to a dynamic quorum. */
export const lostVoterFoundsQuorum: Mutant = {
  name: 'kip-853-lost-voter-founds-quorum',
  story:
    'A controller whose bootstrap servers list only itself loses its metadata log. It takes itself for the only voter, and leads a second quorum with the same cluster id.',
  source: 'KIP-853',
  fault: 'a voter that lists only itself loses its metadata log',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 nodes follow the voters in their logs', 'S6 votes follow the rules', 'S1 committed by a majority'],
  replace: () => ({ quorum: { remembersDynamicQuorum: false } }),
}

/** The address of the last known leader overrides the voter set, even after its epoch. */
export const formerLeaderAddress: Mutant = {
  name: 'kip-853-former-leader-address',
  story:
    'The leader moves to another address, and its successor goes on calling the old one. When the third voter fails, the two that are left elect nobody.',
  source: 'KIP-853',
  fault: 'the leader moves, and later another voter fails',
  topology: { controllers: 3, brokers: 0, changesVoters: true },
  invariants: ['S6 voters are called at their addresses', 'L3 the quorum has a leader and keeps it'],
  replace: () => ({ quorum: { isLeaderAddressValid: () => true } }),
}
