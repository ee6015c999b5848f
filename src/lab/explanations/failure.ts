/** Finds the partition, offset and nodes that an invariant violation concerns, using only the recording. */

import { METADATA_PARTITION, OFFSETS_TOPIC } from '../../protocol/constants.ts'
import type { Violation } from '../../sim/run/verdict.ts'
import type { Picture, Replica } from '../recording/picture.ts'
import type { Influenced } from '../recording/plans/influence.ts'
import type { RecordedRun } from '../recording/plans/record-run.ts'
import type { Recording } from '../recording/recording.ts'

/** The partition that the violation names, else the user partition with the most events, else undefined. */
export function partitionConcerned({
  violation,
  partitions,
}: Pick<RecordedRun, 'violation' | 'partitions'>): string | undefined {
  const { partition, message = '', invariant = '' } = violation ?? {}
  const mentioned = partitions.find((name) => !name.startsWith('__') && mentions(message, name))
  // A group's log says less than the partition that its members disagree about.
  if (mentioned !== undefined && partition?.startsWith(OFFSETS_TOPIC)) return mentioned
  const named = partitions.find((name) => name === partition) ?? partitions.find((name) => mentions(message, name))
  if (named !== undefined) return named
  const isOfQuorum =
    /\b(metadata|quorum|controller|vote[sd]?|epoch)\b/.test(message) || /\b(metadata|quorum)\b/.test(invariant)
  const ofUsers = partitions.find((name) => !name.startsWith('__'))
  return isOfQuorum && partitions.includes(METADATA_PARTITION) ? METADATA_PARTITION : (ofUsers ?? partitions[0])
}

function mentions(message: string, name: string): boolean {
  return message.split(/[\s,:;]+/).some((word) => word.replace(/\.$/, '') === name)
}

/** The offset that the violation names, else the first at which two replicas differ, else undefined. */
export function offsetConcerned(violation: Violation, partition: string, picture: Picture): number | undefined {
  if (violation.offset !== undefined && (violation.partition ?? partition) === partition) return violation.offset
  return firstDifference([...picture.replicas.values()])
}

/** The first offset at which two logs have records of different leaders. */
export function firstDifference(replicas: readonly Replica[]): number | undefined {
  const epochs = new Map<number, number>()
  let first: number | undefined
  for (const { baseOffset, endOffset, epoch } of replicas.flatMap(({ batches }) => batches)) {
    for (let offset = baseOffset; offset < endOffset; offset++) {
      const other = epochs.get(offset)
      if (other === undefined) epochs.set(offset, epoch)
      else if (other !== epoch && offset < (first ?? Number.POSITIVE_INFINITY)) first = offset
    }
  }
  return first
}

/**
 * The machines and the time from which to trace messages back. At the violation, these are the nodes that it
 * names and its time. Otherwise it is the machine of the last visible event.
 */
export function influencedAt(run: RecordedRun, recording: Recording, atUs: number): Influenced {
  const { violation, plan, clients } = run
  if (violation !== undefined && atUs >= violation.atUs - 1) {
    const named = new Set(Array.from(violation.message.matchAll(/\bnode (\d)\b/g), ([, node]) => Number(node)))
    const machines = plan.nodes.flatMap(({ id }) => (named.has(id) ? [id] : []))
    const { atUs: brokenUs } = violation
    return { machines: machines.length > 0 ? machines : lastToAct(recording, brokenUs, clients), atUs: brokenUs }
  }
  return { machines: lastToAct(recording, atUs, clients), atUs }
}

function lastToAct(recording: Recording, atUs: number, clients: RecordedRun['clients']): readonly number[] {
  const last = recording.steps.slice(0, recording.countAt(atUs)).findLast(({ change }) => change.kind !== 'committed')
  if (last === undefined) return []
  const { change } = last
  if ('node' in change) return [change.node]
  return 'client' in change ? [...clients].flatMap(([id, name]) => (name === change.client ? [id] : [])) : []
}
