/** What a partition's log is composed of, whether it was created or loaded. */

import type { DiskError, DiskFile } from '../../world/disk.ts'
import type { World } from '../../world/world.ts'
import type { LogConfig } from '../config/topic-settings.ts'
import type { Observer } from '../observe/observer.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { ProducerState } from './producer-state.ts'
import type { LogRules } from './rules.ts'
import type { Segment } from './segment.ts'

/** What a log is made of when it has been loaded or created. */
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
  /** Up to where a cleaner has compacted the log; 0 where it never did. */
  readonly cleanedTo: number
  readonly producers: ProducerState
  readonly epochs: LeaderEpochs
  /** False where the directory itself may not have its entry for good yet. */
  readonly isDurable: boolean
  /** Whether the checkpoint of epochs has one at the log's end that is not among `epochs`. Default: no. */
  readonly areEpochsStale?: boolean
  /** Files written and not synced yet, for the first flush to sync and close. */
  readonly unsynced?: readonly DiskFile[]
  /** Told of operating failures after which the log directory must not be used any more. */
  readonly onFailed: (error: DiskError) => void
  /**
   * Persists the log's recovery point and start offset, if the log directory keeps them. The write covers all logs, so it is
   * skipped if `sufficientRecoveryPoint` is given and the checkpoint files already have that offset or a later one.
   */
  readonly checkpoint: (done: (error: DiskError | undefined) => void, sufficientRecoveryPoint?: number) => void
}
