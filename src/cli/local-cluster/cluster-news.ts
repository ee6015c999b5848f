/** Describes the changes between two views of a cluster as log lines. Changes of replica lag are not reported. */

import { counted, grouped } from '../../render/figures.ts'
import { type BrokerSums, nothing, sumsByBroker } from './cluster-picture.ts'
import { type ClusterView, isAbsent } from './cluster-view.ts'

/** Changes of the brokers' states and of the active controller. */
export function brokerNews(before: ClusterView, after: ClusterView): readonly string[] {
  const states = after.brokers.flatMap(({ id, state, failure }, index) => {
    const isSame = before.brokers[index]?.state === state
    return isSame ? [] : [`broker ${id} is ${state}${failure === undefined ? '' : `: ${failure}`}`]
  })
  const { controller } = after.picture
  if (before.picture.controller === controller) return states
  const who =
    controller === undefined ? 'there is no active controller' : `broker ${controller} is the active controller`
  return [...states, who]
}

/** Changes of each broker's leader and ISR counts, and of the number of partitions without a leader. */
export function partitionNews(before: ClusterView, after: ClusterView): readonly string[] {
  const earlier = sumsByBroker(before.picture)
  const later = sumsByBroker(after.picture)
  const changed = after.brokers.filter(({ id }) => sumsText(earlier.get(id)) !== sumsText(later.get(id)))
  const leaderless = ({ picture }: ClusterView): number => picture.partitions.filter(({ leader }) => leader < 0).length
  const count = leaderless(after)
  const isSame = count === leaderless(before)
  return [
    ...changed.map((broker) => {
      const sums = later.get(broker.id) ?? nothing
      const caveat = isAbsent(broker) && sums.inSync > 0 ? ` according to the metadata, but it is ${broker.state}` : ''
      return `broker ${broker.id} ${sumsText(sums)}${caveat}`
    }),
    ...(isSame
      ? []
      : [count === 0 ? 'every partition has a leader' : `${counted(count, 'partition')} without a leader`]),
  ]
}

function sumsText({ leads, inSync, replicas }: BrokerSums = nothing): string {
  return `leads ${counted(leads, 'partition')}, ${grouped(inSync)} of ${counted(replicas, 'replica')} in sync`
}
