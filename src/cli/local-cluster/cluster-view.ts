/** What is shown of a local cluster: the states of its processes, combined with their responses. */

import { endpointOf } from '../../cluster/endpoint.ts'
import type { ProcessState } from './broker-process.ts'
import type { ClusterPicture } from './cluster-picture.ts'
import type { LocalBroker } from './local-cluster.ts'

export interface ShownBroker {
  readonly id: number
  /** `HOST:PORT` */
  readonly endpoint: string
  readonly state: ProcessState | 'paused' | 'unresponsive'
  /** Why the broker is down, if it failed. */
  readonly failure: string | undefined
}

export interface ClusterView {
  readonly brokers: readonly ShownBroker[]
  readonly picture: ClusterPicture
}

/** Combines the current process states with the latest snapshot of the cluster. */
export function viewOf(brokers: readonly LocalBroker[], picture: ClusterPicture): ClusterView {
  const isUnresponsive = (id: number, state: ProcessState) => state === 'running' && picture.unresponsive?.includes(id)
  const shown = brokers.map(({ id, address, process: { state, isPaused, failure } }) => ({
    id,
    endpoint: endpointOf(address),
    state: isPaused ? ('paused' as const) : isUnresponsive(id, state) ? ('unresponsive' as const) : state,
    failure,
  }))
  // The other nodes keep naming a dead controller until they elect a new one. A starting node can already be elected.
  const isControllerAbsent = shown.some(
    (broker) => broker.id === picture.controller && isAbsent(broker) && broker.state !== 'starting',
  )
  return { brokers: shown, picture: isControllerAbsent ? { ...picture, controller: undefined } : picture }
}

/** Whether a broker is known not to serve clients. The metadata keeps it in the ISR until the controller fences it. */
export function isAbsent({ state }: ShownBroker): boolean {
  return state !== 'running' && state !== 'stopping'
}
