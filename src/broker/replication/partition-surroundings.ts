/** The services that a broker gives to its partitions. */

import type { Clock } from '../../world/clock.ts'
import type { Promises } from '../../world/promises.ts'
import type { Sizes } from '../../world/sizes.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import type { BrokerImage } from '../metadata/broker-image.ts'
import type { Observer } from '../observe/observer.ts'
import type { IsrAnswer, IsrChange } from './isr-changes.ts'
import type { ReplicationRules } from './rules.ts'
import type { TailMemory } from './tail-memory.ts'

export interface PartitionSurroundings {
  readonly nodeId: number
  readonly clock: Clock
  readonly promises: Promises
  readonly sizes?: Sizes | undefined
  readonly rules: ReplicationRules
  readonly observer: Observer
  readonly directory: Pick<LogDirectory, 'checkpointStart' | 'checkpointedStart' | 'haltUnlessFull'>
  readonly tailMemory: TailMemory
  /** How long a follower may lag, in microseconds. */
  readonly lagMaxUs: () => number
  /** This broker's epoch. */
  readonly brokerEpoch: () => number
  readonly broker: (id: number) => BrokerImage | undefined
  /** Proposes an ISR to the controller and calls `done` once with the result. */
  readonly askForIsr: (change: IsrChange, done: (answer: IsrAnswer) => void) => void
}
