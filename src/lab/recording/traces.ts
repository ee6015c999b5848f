/** The brokers' own reports of elections and share partitions, which are no part of the cluster's picture. */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { QueueEvent } from '../../broker/observe/queue-events.ts'
import type { VoterChanged } from './voter-watch.ts'

type TracedEvent = QueueEvent | Extract<BrokerEvent, { type: 'VoteAnswered' | 'QuorumRoleChanged' }>

export interface Trace {
  readonly atUs: number
  readonly node: number
  readonly event: TracedEvent | VoterChanged
  /** The name of the client that has the member id in the event. */
  readonly client?: string | undefined
}

const TYPES: ReadonlySet<string> = new Set<TracedEvent['type']>([
  'VoteAnswered',
  'QuorumRoleChanged',
  'SharePartitionLoaded',
  'SharePartitionUnloaded',
  'ShareRecordsAcquired',
  'ShareLocksRenewed',
  'ShareRecordsSettled',
  'ShareStartMoved',
])

export const isTraced = (event: BrokerEvent): event is TracedEvent => TYPES.has(event.type)
