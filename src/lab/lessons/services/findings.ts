/** Queries on a run that the lessons with apps share. */

import type { AppFact } from '../../recording/app-news.ts'
import type { StoredRecord } from '../../recording/batch-content.ts'
import { leadingReplica, type Replica, recordsOf } from '../../recording/picture.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { partitionName } from '../../scenes/scene.ts'
import { type Act, endsProcess } from '../../script/act.ts'
import { changesIn } from '../../tasks/findings.ts'

export interface ProcessedRecord extends StoredRecord {
  readonly atUs: number
}

/** The log of a topic's first partition. */
export function logAt(run: RecordedScene, topic: string, atUs: number): Replica | undefined {
  const picture = run.partitions.get(partitionName(0, topic))?.pictureAt(atUs)
  return picture && leadingReplica(picture)
}

export function recordsAt(run: RecordedScene, topic: string, atUs: number): readonly StoredRecord[] {
  return recordsOf(logAt(run, topic, atUs))
}

/** The records of a topic's first partition that a client has finished by that time, in that order, with repetitions. */
export function processedBy(run: RecordedScene, client: string, topic: string, untilUs: number): ProcessedRecord[] {
  const stored = new Map(recordsAt(run, topic, untilUs).map((record) => [record.offset, record]))
  const processed: ProcessedRecord[] = []
  let work: readonly number[] = []
  for (const { atUs, change } of run.partitions.get(partitionName(0, topic))?.steps ?? []) {
    if (atUs > untilUs) break
    if (change.kind === 'processing' && change.client === client) {
      const { baseOffset, endOffset, offsets } = change
      work = offsets ?? Array.from({ length: endOffset - baseOffset }, (_, index) => baseOffset + index)
    } else if (change.kind === 'processed' && change.client === client && change.isWhole) {
      processed.push(...work.flatMap((offset) => stored.get(offset) ?? []).map((record) => ({ ...record, atUs })))
    }
  }
  return processed
}

/** The facts of one kind that apps have reported by that time. */
export function factsIn<Kind extends AppFact['kind']>(run: RecordedScene, kind: Kind, untilUs = run.endUs) {
  return changesIn(run, 'app').flatMap(({ fact, client, atUs }) =>
    fact?.kind === kind && atUs <= untilUs ? [{ ...(fact as Extract<AppFact, { kind: Kind }>), client, atUs }] : [],
  )
}

/** The last act that takes this machine down. */
export function lastOutage(acts: readonly Act[], who: string): Act | undefined {
  return acts.findLast((act) => act.who === who && endsProcess(act))
}

export function isCommanded(acts: readonly Act[], command: string): boolean {
  return acts.some((act) => act.kind === 'do' && act.command === command)
}
