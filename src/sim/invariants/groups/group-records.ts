/**
 * What the committed records of one partition of `__consumer_offsets` say of its groups, as the log goes on: positions, and who is a
 * member with what. Folded here anew, not with the code of the coordinator, which is what is being judged.
 *
 * Each record counts from its offset on, so that one can ask what somebody knew who has the log up to some point. Offsets that were
 * committed in a transaction are passed over. Source: Kafka's definitions of `OffsetCommitValue` and `GroupMetadataValue`.
 */

import { decodeGroupRecord, type GroupRecord } from '../../../protocol/group-records/table.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import type { ReplicatedLog } from '../partitions/replicated-log.ts'
import { type AssignedGroup, withRecord } from './assigned-group.ts'

/** A group as it is on record. */
export type RecordedGroup = NonNullable<Extract<GroupRecord, { readonly type: 'GroupMetadata' }>['value']>

/** A group whose coordinator assigns, before and after a batch of records: what a coordinator decides at once. */
export interface AssignedStep {
  readonly before: AssignedGroup | undefined
  readonly after: AssignedGroup | undefined
  /** The classic group that it was until then, with its last assignment. */
  readonly classic: RecordedGroup | undefined
}

/** Told of what is put on record. */
export interface GroupListener {
  onGroup(name: string, group: RecordedGroup, offset: number): void
  onAssigned(name: string, step: AssignedStep, offset: number): void
}

/** What holds from the record at `offset` on. */
export interface Entry<T> {
  readonly offset: number
  readonly value: T
}

/** Where a group stands that has committed nothing, or whose position is gone: what OffsetFetch answers then. */
export const NO_POSITION = -1

export class GroupRecords {
  readonly log: ReplicatedLog
  /** Everything below is folded. */
  #endOffset = 0
  #cuts = 0
  readonly #positions = new Map<string, Entry<number | bigint>[]>()
  readonly #groups = new Map<string, Entry<RecordedGroup | undefined>[]>()
  readonly #assigned = new Map<string, Entry<AssignedGroup | undefined>[]>()

  constructor(log: ReplicatedLog) {
    this.log = log
  }

  /** Takes in what was committed since. */
  readOn(listener: GroupListener): void {
    if (this.#cuts !== this.log.cuts) {
      this.#cuts = this.log.cuts
      this.#endOffset = 0
      this.#positions.clear()
      this.#groups.clear()
      this.#assigned.clear()
    }
    for (const { header, bytes } of this.log.batchesFrom(this.#endOffset)) {
      this.#endOffset = header.lastOffset + 1
      if (header.isControl || header.isTransactional) continue
      const changed = new Map<string, AssignedGroup | undefined>()
      for (const { offset, key, value } of decodeRecords(bytes, 0)) {
        const record = key === null ? undefined : decodeGroupRecord(key, value)
        if (record === undefined) continue
        if ('groupId' in record.key) this.#foldAssigned(record.key.groupId, record, changed)
        else this.#fold(record, offset, listener)
      }
      for (const [name, after] of changed) {
        const before = this.assignedAt(name, header.baseOffset)
        push(this.#assigned, name, { offset: header.baseOffset, value: after })
        const classic = before === undefined ? this.groupAt(name, header.baseOffset) : undefined
        listener.onAssigned(name, { before, after, classic }, header.baseOffset)
      }
    }
  }

  /**
   * Where a group can stand in a partition for who has applied the log up to `from` at least: the last position before, and each
   * that was committed since.
   */
  positions(group: string, topic: string, partition: number, from: number): readonly Entry<number | bigint>[] {
    const entries = this.#positions.get(`${group}/${topic}-${partition}`) ?? []
    const before = entries.findLast(({ offset }) => offset < from) ?? { offset: -1, value: NO_POSITION }
    return [before, ...entries.filter(({ offset }) => offset >= from)]
  }

  /** The group as it was on record below an offset; undefined where it was not. */
  groupAt(name: string, below: number): RecordedGroup | undefined {
    return this.#groups.get(name)?.findLast(({ offset }) => offset < below)?.value
  }

  /** The group as it was on record below that offset, and each time that it was put on record since. */
  groupsSince(name: string, from: number): readonly RecordedGroup[] {
    const since = this.#groups.get(name)?.filter(({ offset }) => offset >= from) ?? []
    return [this.groupAt(name, from), ...since.map(({ value }) => value)].filter((group) => group !== undefined)
  }

  /** The same of a group whose coordinator assigns. */
  assignedAt(name: string, below: number): AssignedGroup | undefined {
    return this.#assigned.get(name)?.findLast(({ offset }) => offset < below)?.value
  }

  /** The same of a group whose coordinator assigns; undefined where it was not, or not any more. */
  assignedSince(name: string, from: number): readonly (AssignedGroup | undefined)[] {
    const since = this.#assigned.get(name)?.filter(({ offset }) => offset >= from) ?? []
    return [this.assignedAt(name, from), ...since.map(({ value }) => value)]
  }

  #foldAssigned(name: string, record: GroupRecord, changed: Map<string, AssignedGroup | undefined>): void {
    const group = changed.has(name) ? changed.get(name) : this.#assigned.get(name)?.at(-1)?.value
    changed.set(name, withRecord(group, record))
  }

  #fold(record: GroupRecord, offset: number, listener: GroupListener): void {
    if (record.type === 'GroupMetadata') {
      const value = record.value ?? undefined
      push(this.#groups, record.key.group, { offset, value })
      if (value !== undefined) listener.onGroup(record.key.group, value, offset)
      return
    }
    if (record.type !== 'OffsetCommit') return
    const { group, topic, partition } = record.key
    push(this.#positions, `${group}/${topic}-${partition}`, { offset, value: record.value?.offset ?? NO_POSITION })
  }
}

function push<T>(entries: Map<string, Entry<T>[]>, name: string, entry: Entry<T>): void {
  const known = entries.get(name)
  if (known === undefined) entries.set(name, [entry])
  else known.push(entry)
}
