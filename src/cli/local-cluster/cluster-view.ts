/** What there is to show of a cluster on this machine: its processes, and what they answer. */

import { endpointOf } from '../../cluster/endpoint.ts'
import type { ProcessState } from './broker-process.ts'
import type { ClusterPicture } from './cluster-picture.ts'
import type { LocalBroker } from './local-cluster.ts'

export interface ShownBroker {
  readonly id: number
  /** `HOST:PORT` */
  readonly endpoint: string
  readonly state: ProcessState | 'paused'
  /** Why it is down, where nobody asked for that. */
  readonly failure: string | undefined
}

export interface ClusterView {
  readonly brokers: readonly ShownBroker[]
  readonly picture: ClusterPicture
}

/** The brokers as they are now, with what was seen of their cluster. */
export function viewOf(brokers: readonly LocalBroker[], picture: ClusterPicture): ClusterView {
  const shown = brokers.map(({ id, address, process: { state, isPaused, failure } }) => ({
    id,
    endpoint: endpointOf(address),
    state: isPaused ? ('paused' as const) : state,
    failure,
  }))
  return { brokers: shown, picture }
}
