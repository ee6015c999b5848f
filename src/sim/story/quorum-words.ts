/** What a node of a cluster tells of its part in the quorum and in partitions, in plain words for the timeline. */

import { METADATA_DIRECTORY } from '../../broker/log/directory/log-directory.ts'
import type { BrokerEvent } from '../../broker/observe/events.ts'

/** One clause; undefined for what a single node tells too. */
export function quorumWords(event: BrokerEvent): string | undefined {
  switch (event.type) {
    case 'QuorumRoleChanged': {
      const leader = event.leaderId < 0 || event.role === 'leader' ? '' : `; node ${event.leaderId} leads`
      return `is ${event.role} in epoch ${event.epoch}${leader}`
    }
    case 'VotePersisted':
      return `has persisted epoch ${event.epoch} and ${event.votedFor < 0 ? 'no vote' : `its vote for node ${event.votedFor}`}`
    case 'VoteAnswered': {
      const { epoch, candidateId, isPreVote, isGranted } = event
      return `${isGranted ? 'grants' : 'denies'} node ${candidateId} its ${isPreVote ? 'pre-vote' : 'vote'} in epoch ${epoch}`
    }
    case 'LogTruncated':
      return `truncates ${event.partition} to offset ${event.endOffset}`
    case 'LogBegunAnew':
      return `empties ${event.partition} and restarts it at offset ${event.offset}${event.partition === METADATA_DIRECTORY ? ', after a snapshot' : ''}`
    case 'IsrChangeAsked': {
      const isr = event.isr.map(({ brokerId }) => brokerId).join(', ')
      return `requests ISR ${isr} of ${event.partition}, in partition epoch ${event.partitionEpoch}`
    }
    case 'ReplicaRoleChanged': {
      const { partition, role, leaderEpoch } = event
      if (role === 'none') return `no longer has a replica of ${partition}`
      return role === 'leader'
        ? `leads ${partition} in epoch ${leaderEpoch}`
        : `is a follower of ${partition} in epoch ${leaderEpoch}`
    }
    case 'MetadataCommitted':
      return `knows that metadata is committed up to offset ${event.endOffset}`
    case 'ControllerElected':
      return `is the active controller in epoch ${event.epoch}`
    case 'ControllerResigned':
      return `is no longer the active controller of epoch ${event.epoch}`
    case 'SnapshotWritten':
      return `writes a metadata snapshot up to offset ${event.endOffset}`
    case 'SnapshotLoaded':
      return `loads the metadata snapshot up to offset ${event.endOffset}`
    case 'ControllerRegistered':
      return `is registered as controller ${event.controllerId}`
    case 'BrokerRegistered':
      return `is registered as broker ${event.brokerId} with epoch ${event.brokerEpoch}`
    case 'BrokerFencingChanged':
      return `learns that broker ${event.brokerId} is ${event.isFenced ? 'fenced' : 'unfenced'}`
    default:
      return undefined
  }
}
