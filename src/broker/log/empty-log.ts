/** Builds the log of a new partition. `recovery/log-loader.ts` builds one from files. */

import { KeptRecords } from './kept-records.ts'
import { LeaderEpochs } from './leader-epochs.ts'
import type { LogParts } from './log-parts.ts'
import { PartitionLog } from './partition-log.ts'
import { ProducerState } from './producers/producer-state.ts'
import { Segment } from './segments/segment.ts'
import { UndecidedOffsets } from './undecided-offsets.ts'

export type LogSurroundings = Pick<
  LogParts,
  'world' | 'observer' | 'rules' | 'directory' | 'config' | 'unsynced' | 'onFailed' | 'checkpoint'
>

/** Begins a log at offset 0 in a directory that exists. Nothing of it is durable yet. @throws {DiskError} */
export function emptyLog(surroundings: LogSurroundings): PartitionLog {
  const { world, rules, directory, config } = surroundings
  return new PartitionLog({
    ...surroundings,
    segments: [new Segment(world, directory, 0, config)],
    startOffset: 0,
    cleanedTo: 0,
    producers: new ProducerState(rules),
    epochs: new LeaderEpochs(),
    undecided: new UndecidedOffsets(world, directory, []),
    kept: new KeptRecords(world, directory, []),
    isDurable: false,
  })
}
