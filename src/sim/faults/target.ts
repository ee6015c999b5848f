/** What a fault can act on. The run implements these interfaces. */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import type { FaultIn } from '../../faults/catalogue.ts'
import type { BatchHeader } from '../../protocol/record-batch.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import type { LogRestorer } from './backup/log-restorer.ts'
import type { MetadataRestorer } from './backup/metadata-restorer.ts'
import type { LossBudget } from './loss-budget.ts'
import type { OutageVictim } from './step.ts'
import type { Stranger } from './stranger/stranger.ts'

/** The surroundings of all faults of a run. */
export interface FaultEnvironment {
  readonly machines: SimulatedMachines
  /** By node id, in the order of the plan. */
  readonly victims: ReadonlyMap<number, Victim>
  readonly services?: ServiceVictims
  readonly operator?: OperatorActions
  /** Changes the voters of a dynamic quorum. */
  readonly quorumOperator?: { add(node: number): void; remove(node: number): void }
  readonly metadataRestorer?: MetadataRestorer
  readonly logRestorer?: LogRestorer
  readonly stranger?: Stranger
  readonly replaceableBatches?: (node: number) => readonly ReplaceableBatch[]
}

/** A flushed batch that all other replicas have intact. */
export interface ReplaceableBatch {
  readonly header: BatchHeader
  readonly file: string
  readonly position: number
  /** Whether another replica of its partition is damaged. */
  readonly isDamagedElsewhere: boolean
  /** Whether it is one of the last batches of its segment. */
  readonly isNearEnd: boolean
}

/** The machine on which one fault is injected. */
export interface Target extends FaultEnvironment {
  /** The id of a node, or of a client's machine. */
  readonly node: number
  readonly budget: LossBudget
  readonly outages: {
    begin(strike: FaultIn<'application', 'outage'>, victim: OutageVictim): void
  }
  /** Keys the draws of what a crash loses. */
  readonly faultId: number
  /** Returns the broker process of a node. Default: of this one. */
  victim(node?: number): Victim
  /** The virtual time that is `ms` from now, in microseconds. */
  after(ms: number): number
  /** Runs a further step of the fault after `ms`, unless the faults have been healed by then. */
  later(ms: number, act: () => void): void
  refuseConnections(untilUs: number): void
  /** Resets every connection on which a request of this API is sent. */
  failRequests(api: number, untilUs: number): void
  /** Shows it every later request to any broker, also after the faults have been healed, until it has ended. */
  interceptLater(interceptor: LastingInterceptor): void
}

export type LastingInterceptor = (node: number, request: InterceptedRequest) => Interception | 'ended' | undefined

/** The broker process of a node. */
export interface Victim {
  readonly node: number
  /** The end of the metadata that it has applied, or 0 if it has not started. */
  readonly appliedEnd: number
  /** Crashes it, and starts it again after `downMs`. `item` keys the draws of what is lost. */
  crash(how: 'process-kill' | 'power-loss', downMs: number, item: number): void
  /** Announces that a disk verdict is about to crash it. It starts again after `downMs`. */
  crashing(downMs: number): void
  restartCleanly(downMs: number): void
  /** Announces that a sync fails, so data that was not durable may be lost. */
  syncFailed(): void
  /** Makes it fail to apply the next metadata record, or the next one of the type `of`. */
  failApply(to: 'controller' | 'image', of: string | undefined): void
  /** Replaces its disk by an empty one. If `isCovered`, the durability contract still applies and no loss is excused. */
  wipe(downMs: number, isCovered: boolean): void
  /** Deletes its logs, and keeps the files that say who it is. A node that has never been in a dynamic quorum loses those too. */
  loseLogs(downMs: number): void
  /** Kills it, and starts it again with its controller listener on another port. */
  move(downMs: number, item: number): void
  /** Announces that a bit of the file at `path` has flipped. */
  rotted(path: string, position: number): void
  /** Removes its disk. The node never starts again. */
  loseDisk(): void
}

/** The services of a plan. */
export interface ServiceVictims {
  /** Returns the process of the service on that machine, or undefined if the machine runs no service. */
  processOn(node: number): ServiceProcess | undefined
  /** Whether a machine belongs to the second cluster or is located with it. */
  isAtSecondCluster(node: number): boolean
  restartDatabase(name: string, downMs: number): void
}

export interface ServiceProcess {
  /** Kills it, and starts it again after `downMs`. */
  kill(downMs: number): void
  /** Asks it to stop, and starts it again `downMs` after it has. */
  terminate(downMs: number): void
  /** Runs one more instance of it for `forMs`, if its program has a spare one. */
  double(forMs: number): void
}

/** The operator's own topic, which never has records. */
export const EMPTY_TOPIC = 'empty'

export interface EmptyTopicShape {
  readonly partitions: number
  readonly replicas: number
  readonly minInSync: number
  /** Its `unclean.leader.election.enable`. */
  readonly isUnclean: boolean
}

/** The requests that an operator sends to the cluster. */
export interface OperatorActions {
  /** Moves a partition to `nodes`, or cancels its move if that is undefined. */
  reassign(topic: string, partition: number, nodes: readonly number[] | undefined): void
  electPreferredLeaders(): void
  /** Creates `EMPTY_TOPIC`, or changes its settings. */
  provideEmptyTopic(shape: EmptyTopicShape): void
  /** Requests an unclean election in the first partitions of `EMPTY_TOPIC`. */
  electUncleanly(partitions: number): void
  unregister(broker: number): void
  switchEligibleLeaders(isEnabled: boolean): void
  setTransactionVersion(level: number): void
  /** These two call `done` when the coordinator has responded, or when they give up. */
  removeMember(groupId: string, memberId: string, done: () => void): void
  fenceProducer(transactionalId: string, done: () => void): void
  /** Throttles all replicas of the topic on one side. The rate applies to each broker. */
  throttle(topic: string, side: 'leader' | 'follower', bytesPerSecond: number): void
}
