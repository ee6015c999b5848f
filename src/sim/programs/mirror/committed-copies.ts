/**
 * Checks each copy and each checkpoint when it is committed, because most runs end before the final check. That one adds what needs
 * the whole logs, or a client's view of them.
 */

import { partitionName } from '../../../client/topic-partition.ts'
import { type Checkpoint, decodeCheckpoint } from '../../../services/mirror/records.ts'
import type { MirrorSettings } from '../../../services/mirror/settings.ts'
import { remoteTopic } from '../../../services/mirror/topic-names.ts'
import { recordsIn } from '../../facts/batch.ts'
import { dataBatches } from '../../facts/last-records.ts'
import { checkEach, guarantee, type Invariant, type Outcome } from '../../invariants/invariant.ts'
import { DefaultMap } from '../../model/default-map.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { PartitionLog } from '../../model/nodes/node.ts'
import type { ClusterIndex, ProgramContext } from '../program.ts'
import { isCheckpoints } from './cluster-content.ts'
import {
  type Entry,
  entryOf,
  IN_ORDER,
  type Logs,
  NEVER_SKIPS,
  orderProblem,
  overtaken,
  skippedBackward,
} from './invariants.ts'
import { TOPICS } from './plan.ts'

const SOURCE = 'KIP-382'

export const copiesKeepOrder = {
  name: IN_ORDER,
  statement: 'A mirror copies every record unchanged, and none before those that precede it.',
}
export const translationsSkipNothing = {
  name: NEVER_SKIPS,
  statement: 'A group that moves to the other cluster misses no record.',
}

/** The invariants watch both clusters. `mirrors` is indexed by the source. */
export function committedCopies(context: ProgramContext, mirrors: readonly MirrorSettings[]): readonly Invariant[] {
  const logs = new CommittedLogs(mirrors)
  const clusterOf = ({ nodes }: Model): ClusterIndex => (nodes[0]!.id === context.plan.nodes[0]!.id ? 0 : 1)
  // The model of one cluster does not know the damage in the other.
  const unlessDamaged = (outcome: Outcome): Outcome =>
    outcome !== undefined && outcome !== true && context.isExcused('a failed check of a program', context.isDamaged())
      ? undefined
      : outcome
  return [
    guarantee(IN_ORDER, {
      statement: copiesKeepOrder.statement,
      source: SOURCE,
      BatchesCommitted(_, fact, model) {
        const cluster = clusterOf(model)
        logs.add(cluster, fact)
        const pair = logs.pairOf(cluster, fact.log.name)
        if (pair?.isCopy !== true) return undefined
        const problem = orderProblem(pair)
        return unlessDamaged(problem === undefined || `${fact.log.name}: ${problem}`)
      },
    }),
    guarantee(NEVER_SKIPS, {
      statement: translationsSkipNothing.statement,
      source: SOURCE,
      BatchesCommitted(_, { log, fromOffset }, model) {
        if (!isCheckpoints(log.name)) return undefined
        const records = log.batchesFrom(fromOffset).flatMap(({ bytes }) => recordsIn(bytes))
        const cluster = clusterOf(model)
        return unlessDamaged(checkEach(records, (record) => checkTranslation(logs, cluster, decodeCheckpoint(record)!)))
      },
    }),
  ]
}

function checkTranslation(logs: CommittedLogs, cluster: ClusterIndex, checkpoint: Checkpoint): Outcome {
  const { group, upstream, downstream: offset } = checkpoint
  const partition = partitionName(checkpoint)
  const pair = logs.pairOf(cluster, partition)
  if (pair === undefined) return undefined
  const skipped = (pair.isCopy ? overtaken : skippedBackward)(pair, upstream, offset)
  if (skipped === undefined) return true
  const message = `group ${group} resumes at offset ${offset} of ${partition} from the checkpoint of its offset ${upstream}, and never reads ${skipped.value}`
  return { message, partition, offset }
}

class CommittedLogs {
  readonly #mirrors: readonly MirrorSettings[]
  readonly #byCluster = [new Map<string, PartitionLog>(), new Map<string, PartitionLog>()] as const
  /** Brokers may give a copy their own time, so the entries have none. */
  readonly #entries = new DefaultMap<Uint8Array, readonly Entry[]>((bytes) =>
    recordsIn(bytes).map((record) => entryOf({ ...record, timestampMs: 0 })),
  )

  constructor(mirrors: readonly MirrorSettings[]) {
    this.#mirrors = mirrors
  }

  add(cluster: ClusterIndex, { log }: FactOf<'BatchesCommitted'>): void {
    this.#byCluster[cluster].set(log.name, log)
  }

  /** Returns undefined if the partition is neither mirrored nor a copy. */
  pairOf(cluster: ClusterIndex, name: string): (Logs & { readonly isCopy: boolean }) | undefined {
    const suffix = name.slice(name.lastIndexOf('-'))
    for (const [source, settings] of this.#mirrors.entries()) {
      const original = TOPICS[source]! + suffix
      const copy = remoteTopic(settings, TOPICS[source]!) + suffix
      const isCopy = cluster !== source
      if (name === (isCopy ? copy : original))
        return { original: this.#entriesOf(source, original), copy: this.#entriesOf(1 - source, copy), isCopy }
    }
    return undefined
  }

  #entriesOf(cluster: number, name: string): readonly Entry[] {
    const batches = this.#byCluster[cluster]!.get(name)?.batchesFrom(0) ?? []
    return dataBatches(batches).flatMap(({ bytes }) => this.#entries.of(bytes))
  }
}
