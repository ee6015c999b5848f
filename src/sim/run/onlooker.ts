/**
 * Who looks on at a run from outside: a page that shows it, say. What it is told enters neither the run nor its hash, and
 * everything that is handed over is borrowed until the call returns.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { ProcessEnd } from '../facts/facts.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'
import type { CommittedPartition } from '../model/metadata/cluster-state.ts'
import type { Fault } from '../plan/plan.ts'
import type { SeenMessage } from './arrivals.ts'

/** When something happened: virtual time, and the number of the event in which it did. */
export interface Moment {
  readonly atUs: number
  readonly event: number
}

/** A partition as the committed metadata has it; `name` is that of its directory, `orders-0`. */
export interface NamedPartition {
  readonly name: string
  readonly partition: CommittedPartition
}

export interface Onlooker {
  /** The topics are there: from now on the times of operations and faults are counted. */
  onBegun(moment: Moment): void
  onBroker(moment: Moment, node: number, event: BrokerEvent): void
  /** A life of a node is over. */
  onLifeEnded(moment: Moment, node: number, how: ProcessEnd): void
  /** Metadata was committed that makes or changes these partitions. */
  onPartitions(moment: Moment, partitions: readonly NamedPartition[]): void
  /** Something was sent, by a client or by a node. */
  onRequest(moment: Moment, request: SeenRequest): void
  onResponse(moment: Moment, response: SeenResponse): void
  /** The object is the one with which it was told that the message was sent. */
  onArrived(moment: Moment, message: SeenMessage): void
  onFault(moment: Moment, fault: Fault, isDeclined: boolean, node: number): void
}
