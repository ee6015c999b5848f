/** The components of a partition's log, whether it was created or loaded. */

import type { DiskError, DiskFile } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { isCompacted, type LogConfig } from '../config/topic-settings.ts'
import type { Observer } from '../observe/observer.ts'
import type { KeptRecords } from './kept-records.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { ProducerState } from './producers/producer-state.ts'
import type { LogRules } from './rules.ts'
import type { Segment } from './segments/segment.ts'
import type { UndecidedOffsets } from './undecided-offsets.ts'

/** Damage that leaves the records readable. */
export interface Doubt {
  /** The records from this offset on should be copied again. */
  readonly from: number
  /** For the log line. */
  readonly reason: string
}

/** The constructor arguments of a `PartitionLog`. */
export interface LogParts {
  readonly world: World
  readonly observer: Observer
  readonly rules: LogRules
  /** The partition's directory, `orders-0`; also its name in traces. */
  readonly directory: string
  readonly config: LogConfig
  /** Ascending, at least one; the last is active. */
  readonly segments: Segment[]
  readonly startOffset: number
  /** The offset up to which the log is compacted, or 0. */
  readonly cleanedTo: number
  readonly producers: ProducerState
  readonly epochs: LeaderEpochs
  /** False if the partition directory's own entry may not be durable yet. */
  readonly isDurable: boolean
  /** Whether the epoch checkpoint has an entry at the log end that is not in `epochs`. Default: false. */
  readonly areEpochsStale?: boolean
  /** Whether its offsets may have gaps, whatever its settings and the cleaner's checkpoint say. Default: false. */
  readonly mayHaveGaps?: boolean
  readonly doubt?: Doubt | undefined
  readonly undecided: UndecidedOffsets
  readonly kept: KeptRecords
  /** Files written and not synced yet, for the first flush to sync and close. */
  readonly unsynced?: readonly DiskFile[]
  /** Called after a disk failure that makes the log directory unusable. */
  readonly onFailed: (error: DiskError) => void
  /**
   * Persists the log's recovery point and start offset, if the log directory keeps them. The write covers all logs, so it is
   * skipped if `sufficientRecoveryPoint` is given and the checkpoint files already have that offset or a later one.
   */
  readonly checkpoint: (done: (error: DiskError | undefined) => void, sufficientRecoveryPoint?: number) => void
}

/** Whether its settings or its entry in the cleaner's checkpoint say that a log's offsets may have gaps. */
export function allowsGaps(config: LogConfig, cleanedTo: number): boolean {
  return isCompacted(config) || cleanedTo > 0
}

/** Awaits `parts.checkpoint`. @throws {DiskError} */
export function persistCheckpoints(parts: LogParts, sufficientRecoveryPoint?: number): Promise<void> {
  return promised<void>(parts.world.promises, (done) =>
    parts.checkpoint((error) => done(error, undefined), sufficientRecoveryPoint),
  )
}
