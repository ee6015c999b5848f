/** One partition through a run: its hosts, its leaders, the end of its log, and the records that went missing. */

import { countWhile } from '../../../world/binary-search.ts'
import type { StoredRecord } from '../../recording/batch-content.ts'
import type { Batch } from '../../recording/change.ts'
import type { Picture, Replica } from '../../recording/picture.ts'
import type { Recording } from '../../recording/recording.ts'
import type { Flight } from './flights.ts'

/** A record, by the batch that holds it. */
export interface Located {
  readonly partition: string
  readonly offset: number
  /** Undefined if the log has no batch at this offset. */
  readonly batch: Batch | undefined
}

/** A new value and the time from which it holds. */
export interface Turn {
  readonly atUs: number
  readonly value: number
}

export class PartitionHistory {
  readonly name: string
  readonly recording: Recording
  /** The nodes that have a replica at any time. */
  readonly hosts = new Set<number>()
  /** Times without a leader are left out. */
  readonly leaders: Turn[] = []
  /** The greatest end offset of any replica. */
  readonly ends: Turn[] = []
  /** The greatest of `ends`. */
  readonly endOffsetMax: number
  /** When a replica was removed. */
  readonly #removalsUs: number[] = []
  readonly #acknowledged: { readonly atUs: number; readonly batch: Batch }[]

  constructor(name: string, recording: Recording, flights: readonly Flight[]) {
    this.name = name
    this.recording = recording
    for (const [index, { atUs, change }] of recording.steps.entries()) {
      if (change.kind === 'removed') this.#removalsUs.push(atUs)
      const picture = recording.pictureAfter(index + 1)
      for (const node of picture.replicas.keys()) this.hosts.add(node)
      const leader = leaderIn(picture)
      if (leader >= 0 && leader !== this.leaders.at(-1)?.value) this.leaders.push({ atUs, value: leader })
      const end = Math.max(0, ...Array.from(picture.replicas.values(), ({ endOffset }) => endOffset))
      if (end !== this.ends.at(-1)?.value) this.ends.push({ atUs, value: end })
    }
    this.endOffsetMax = this.ends.reduce((max, { value }) => Math.max(max, value), 0)
    this.#acknowledged = flights.flatMap(({ kind, message: { from, sentUs, arrivedUs }, cargo }) => {
      if (kind !== 'acknowledge' || cargo.partition !== name || cargo.baseOffset === undefined) return []
      const { batch } = this.locate(from, cargo.baseOffset, sentUs)
      return batch === undefined || arrivedUs === undefined ? [] : { atUs: arrivedUs, batch }
    })
  }

  /** The record in a node's log at that time. */
  locate(node: number, offset: number, atUs: number): Located {
    return { partition: this.name, offset, batch: batchAt(this.recording.pictureAt(atUs).replicas.get(node), offset) }
  }

  /** The leader, or the last leader if there is none. */
  lastLeaderAt(atUs: number): number | undefined {
    return turnsUntil(this.leaders, atUs, 1)[0]?.value
  }

  /** Acknowledged records that the last leader does not have, unless retention or compaction removed them. */
  lostAt(atUs: number): readonly Located[] {
    const log = this.recording.pictureAt(atUs).replicas.get(this.lastLeaderAt(atUs) ?? -1)
    if (log === undefined) return []
    return this.#acknowledged.flatMap(({ atUs: acknowledgedUs, batch }) => {
      const { baseOffset, endOffset, epoch, content } = batch
      // Only plans have no content, and they remove replicas only when a topic is created again.
      if (
        acknowledgedUs > atUs ||
        baseOffset < Math.max(log.startOffset, log.cleanedEnd) ||
        (content === undefined && this.#removalsUs.some((us) => acknowledgedUs <= us && us <= atUs))
      )
        return []
      if (endOffset <= log.endOffset && (batchAt(log, baseOffset)?.epoch ?? epoch) === epoch) return []
      return offsetsIn(batch).map((offset) => ({ partition: this.name, offset, batch }))
    })
  }
}

/** The metadata log has no committed leader, so its replicas' own roles decide. Returns −1 if there is none. */
export function leaderIn({ leader, leaderEpoch, replicas }: Picture): number {
  if (leaderEpoch >= 0) return leader
  const leaders = [...replicas.values()].filter(({ role }) => role === 'leader')
  return leaders.sort((one, other) => other.epoch - one.epoch)[0]?.node ?? -1
}

/** The last `count` turns up to that time, newest first. */
export function turnsUntil(turns: readonly Turn[], atUs: number, count: number): readonly Turn[] {
  const end = countWhile(turns, (turn) => turn.atUs <= atUs)
  return turns.slice(Math.max(0, end - count), end).reverse()
}

export function batchAt(log: Replica | undefined, offset: number): Batch | undefined {
  const batch = log?.batches[countWhile(log.batches, ({ endOffset }) => endOffset <= offset)]
  return batch !== undefined && batch.baseOffset <= offset ? batch : undefined
}

/** Returns undefined if the content was not recorded, or if compaction removed the record. */
export function recordAt({ batch, offset }: Located): StoredRecord | undefined {
  return batch?.content?.records.find((record) => record.offset === offset)
}

export function offsetsIn({ baseOffset, endOffset }: Pick<Batch, 'baseOffset' | 'endOffset'>): readonly number[] {
  return Array.from({ length: Math.max(0, endOffset - baseOffset) }, (_, index) => baseOffset + index)
}
