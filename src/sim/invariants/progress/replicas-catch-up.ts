import { listed } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import { checkEach, guarantee, type Problem } from '../invariant.ts'

export const replicasCatchUp = guarantee('L1 replicas catch up', {
  statement:
    'Once the faults are healed, every partition with an eligible replica has a leader, all reachable replicas are in sync, everything is committed, and reassignments complete.',
  source: 'KIP-497; KIP-631; KIP-966',
  CatchUpDue: (_, { brokers, dueEnds }, model) => catchUpOutcome(model, brokers, dueEnds),
})

/** Checks the replicas on these brokers. A run waits until this finds no problem, or its time is up. */
export function catchUpOutcome(model: Model, brokers: readonly number[], dueEnds?: ReadonlyMap<string, number>) {
  return checkEach(model.metadata.partitions, ([key, { topicId, index, isr, elr, leader, replicas, adding }]) => {
    const partition = `${model.topicNames.get(topicId)}-${index}`
    const log = model.logs.get(key)
    const isHere = (node: number): boolean => brokers.includes(node)
    const at = (offset: number, message: string): Problem => ({ partition, offset, message })
    const candidates = [...isr, ...elr].filter(isHere)
    if (candidates.length === 0) return undefined
    if (!isHere(leader)) {
      const is = leader < 0 ? 'no node leads' : `node ${leader}, which is cut off, leads`
      return { partition, message: `${is} ${partition}, although nodes ${listed(candidates)} are eligible` }
    }
    const end = log?.replicaAt(leader)?.endOffset ?? 0
    // The replicas of a log that is still written to may never be equal, but they must have what it had at the start of the wait.
    const dueEnd = Math.min(dueEnds?.get(key) ?? end, end)
    const isGrowing = dueEnd < end
    for (const node of replicas.filter(isHere)) {
      const own = log?.replicaAt(node)?.endOffset ?? 0
      if (isGrowing && own < dueEnd) return at(own, `node ${node} does not have ${partition} up to ${dueEnd} yet`)
      if (isGrowing) continue
      if (own !== end) return at(own, `node ${node} has ${partition} up to ${own}, but its leader has it up to ${end}`)
      if (!isr.includes(node))
        return at(own, `node ${node} has all of ${partition} but is not in its ISR ${listed(isr)}`)
    }
    if (!isGrowing && adding.length > 0 && replicas.every(isHere))
      return { partition, message: `all replicas of ${partition} are in sync, but its reassignment does not complete` }
    // The high watermark must not move while the ISR is too small (KIP-966), and coordinators still append.
    if (log === undefined || log.endOffset >= dueEnd || isr.length < log.minInSync) return true
    const due = isGrowing ? `not ${dueEnd}` : `but ends at ${end}`
    return at(log.endOffset, `${partition} is committed only up to ${log.endOffset}, ${due}`)
  })
}
