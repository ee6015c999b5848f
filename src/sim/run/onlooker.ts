/**
 * An observer of a run, such as a page that shows it. It has no effect on the run or its hash. Arguments are valid only until the
 * call returns.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { ProcessEnd } from '../facts/facts.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'
import type { Fault } from '../plan/plan.ts'
import type { NamedPartition } from '../story/changed-partitions.ts'
import type { SeenMessage } from './arrivals.ts'

/** When something happened: virtual time, and the number of the event in which it did. */
export interface Moment {
  readonly atUs: number
  readonly event: number
}

export interface Onlooker {
  /** The topics exist. The times of operations and faults are counted from this moment. */
  onBegun(moment: Moment): void
  onBroker(moment: Moment, node: number, event: BrokerEvent): void
  /** A node's process has ended. */
  onLifeEnded(moment: Moment, node: number, how: ProcessEnd): void
  /** A node has started without a log that it had. The broker cannot know that, so it has no event. */
  onLogMissing(moment: Moment, node: number, partition: string): void
  /** Metadata was committed that creates or changes these partitions. */
  onPartitions(moment: Moment, partitions: readonly NamedPartition[]): void
  /** A client or a node has sent a request. */
  onRequest(moment: Moment, request: SeenRequest): void
  onResponse(moment: Moment, response: SeenResponse): void
  /** `message` is the object that `onRequest` or `onResponse` received. */
  onArrived(moment: Moment, message: SeenMessage): void
  onFault(moment: Moment, fault: Fault, isDeclined: boolean, node: number): void
}
