import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { guarantee } from '../invariant.ts'

export const metadataConverges = guarantee('L4 brokers are unfenced and metadata converges', {
  statement:
    'Once the faults are healed, every reachable node applies the committed metadata and is registered, and exactly the reachable brokers are unfenced.',
  source: 'KIP-631; KIP-919; KAFKA-15019; KAFKA-13959; KAFKA-14275',
  on: { ConvergenceDue: (_, goal, model) => convergenceProblem(model, goal) ?? true },
})

/** Undefined if the nodes of the core have converged. A run waits for that, or until its time is up. */
export function convergenceProblem(
  model: Model,
  { core, endOffset }: Omit<FactOf<'ConvergenceDue'>, 'type'>,
): string | undefined {
  const nodes = core.map((id) => model.node(id))
  const behind = nodes.find(({ deliveredEnd }) => deliveredEnd < endOffset)
  if (behind !== undefined) {
    return `node ${behind.id} has the metadata high watermark ${behind.deliveredEnd}, but metadata is committed up to ${endOffset}`
  }
  const stale = nodes.find(({ imageEnd }) => imageEnd < endOffset)
  if (stale !== undefined)
    return `node ${stale.id} has the metadata high watermark ${endOffset}, but its image ends at ${stale.imageEnd}`
  for (const { id } of model.nodes.filter(({ options }) => options.roles.includes('broker'))) {
    const isFenced = model.metadata.brokers.get(id)?.isFenced
    if (!core.includes(id) && isFenced === false) return `broker ${id} is unreachable but not fenced`
    if (core.includes(id) && isFenced !== false) return `broker ${id} is ${isFenced ? 'fenced' : 'not registered'}`
  }
  for (const partition of model.metadata.partitions.values()) {
    const misplaced = partition.replicas.find((id) => core.includes(id) && !model.metadata.isAvailable(partition, id))
    if (misplaced !== undefined)
      return `broker ${misplaced} cannot lead ${model.metadata.nameOf(partition)}, because it lacks that log directory`
  }
  const unknown = core.find((id) => model.voters.includes(id) && !model.metadata.controllers.includes(id))
  return unknown === undefined ? undefined : `controller ${unknown} is not registered`
}
