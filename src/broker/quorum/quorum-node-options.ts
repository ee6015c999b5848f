/** What a member of the quorum needs from the rest of its node. */

import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import type { Observer } from '../observe/observer.ts'
import type { SendToPeer } from './outbox.ts'
import type { AppendResult } from './quorum.ts'
import type { QuorumTimeouts } from './raft/raft-surroundings.ts'
import type { QuorumRules } from './rules.ts'
import type { AskVoterForPiece } from './snapshot-replacement.ts'
import type { SnapshotRules } from './snapshots/rules.ts'

export interface QuorumNodeOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: QuorumRules
  readonly directory: LogDirectory
  readonly snapshotRules: SnapshotRules
  /** Ids of the static voters, ascending. A voter set in the log replaces them. */
  readonly voters: readonly number[]
  /** The ids under which `send` reaches the bootstrap servers. Default: none. */
  readonly bootstrapIds?: readonly number[]
  /** A node without that role never votes, whatever the voter set says. Default: true. */
  readonly isController?: boolean
  readonly timeouts: QuorumTimeouts
  /** How many committed records are delivered in one event. Default: all. */
  readonly sliceRecords?: number
  readonly send: SendToPeer
  readonly askForPiece: AskVoterForPiece
  /** Undefined unless the node is monitored. */
  readonly meter?: QuorumMeter | undefined
}

/** Counts the appends to the metadata log. */
export interface QuorumMeter {
  appended(result: AppendResult): void
  /** A follower has appended this many records of a response. If it has failed, the rest were dropped. */
  fetched(records: number, hasFailed: boolean): void
}
