import type { Model } from '../../model/model.ts'
import type { PartitionLog } from '../../model/nodes/node.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'

export const replicasCatchUp = guarantee('L1 replicas catch up', {
  statement:
    'Once the faults are healed, every partition with an eligible replica has a leader, all reachable replicas are in sync, everything is committed, and reassignments complete.',
  source: 'KIP-497; KIP-631; KIP-966',
  on: { CatchUpDue: (_, { brokers, dueEnds }, model) => catchUpOutcome(model, brokers, dueEnds) },
})

/** Checks the replicas on these brokers. A run waits until this finds no problem, or its time is up. */
export function catchUpOutcome(
  model: Model,
  brokers: readonly number[],
  dueEnds?: ReadonlyMap<string, number>,
): Outcome {
  return checkEach(model.metadata.partitions, ([key, committed]) => {
    const { topicId, index, isr, elr, leader, replicas, adding } = committed
    const partition = `${model.topicNames.get(topicId)}-${index}`
    const log = model.logs.get(key)
    const isHere = (node: number): boolean => brokers.includes(node)
    const candidates = [...isr, ...elr].filter(isHere)
    if (candidates.length === 0) return undefined
    if (!isHere(leader)) {
      const is = leader < 0 ? 'no node leads' : `node ${leader}, which is cut off, leads`
      return { partition, message: `${is} ${partition}, although nodes ${candidates.join(', ')} are eligible` }
    }
    const endOffset = log?.replicaAt(leader)?.endOffset ?? 0
    const dueEnd = dueEnds?.get(key) ?? endOffset
    if (log !== undefined && dueEnd < endOffset) return checkGrowingLog(log, replicas.filter(isHere), dueEnd)
    for (const node of replicas.filter(isHere)) {
      const offset = log?.replicaAt(node)?.endOffset ?? 0
      if (offset !== endOffset) {
        return {
          partition,
          offset,
          message: `node ${node} has ${partition} up to ${offset}, but its leader has it up to ${endOffset}`,
        }
      }
      if (!isr.includes(node)) {
        return {
          partition,
          offset,
          message: `node ${node} has all of ${partition} but is not in its ISR ${isr.join(', ')}`,
        }
      }
    }
    if (adding.length > 0 && replicas.every(isHere)) {
      return { partition, message: `all replicas of ${partition} are in sync, but its reassignment does not complete` }
    }
    // The high watermark must not move while the ISR is too small (KIP-966), and coordinators still append.
    if (isr.length < (log?.minInSync ?? 0)) return true
    const offset = log?.endOffset ?? 0
    return (
      offset >= endOffset || {
        partition,
        offset,
        message: `${partition} is committed only up to ${offset}, but ends at ${endOffset}`,
      }
    )
  })
}

/** The replicas of a log that is still written to may never be equal, but they must have what it had at the start of the wait. */
function checkGrowingLog(log: PartitionLog, nodes: readonly number[], dueEnd: number): Outcome {
  const { name: partition, endOffset: offset } = log
  const behind = nodes.find((node) => (log.replicaAt(node)?.endOffset ?? 0) < dueEnd)
  if (behind !== undefined)
    return { partition, offset, message: `node ${behind} does not have ${partition} up to ${dueEnd} yet` }
  const mayCommit = (log.partition?.isr.length ?? 0) >= log.minInSync
  return (
    offset >= dueEnd ||
    !mayCommit || { partition, offset, message: `${partition} is committed only up to ${offset}, not ${dueEnd}` }
  )
}
