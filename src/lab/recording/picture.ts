/**
 * A cluster at one moment, as the page shows it: the nodes, one partition's replicas and their logs, the leader and the
 * ISR. Pictures are immutable: applying a change returns a new one.
 */

import type { StoredRecord } from './batch-content.ts'
import type { Batch, Change, MemberState, NodeState, Role } from './change.ts'

/** A replica. Its on-disk state is kept while the node is down. */
export interface Replica {
  readonly node: number
  readonly role: Role
  /** The leader epoch that it knows, or −1 if it knows none yet. */
  readonly epoch: number
  readonly batches: readonly Batch[]
  readonly startOffset: number
  /** The log end offset, which the next record gets. */
  readonly endOffset: number
  readonly highWatermark: number
  /** Records from here on are only in the page cache. */
  readonly flushedEnd: number
  /** Compaction may have removed records below this offset. They are missing from `batches`, but are not lost. */
  readonly cleanedEnd: number
  /** The base offsets of its segment files. */
  readonly segments: readonly number[]
}

/** A member of a consumer group. */
export interface Member {
  readonly client: string
  readonly state: MemberState
  readonly group?: string | undefined
  /** The records that it is processing, if any. */
  readonly work: { readonly baseOffset: number; readonly endOffset: number } | undefined
}

export interface Picture {
  readonly nodes: ReadonlyMap<number, NodeState>
  /** The node of the active controller, or −1 if there is none. */
  readonly controller: number
  /** By node. */
  readonly replicas: ReadonlyMap<number, Replica>
  /** The leader in the committed metadata, or −1 if there is none. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly isr: readonly number[]
  /** All records below this offset were acknowledged to producers. */
  readonly acknowledgedEnd: number
  /** All records below this offset were delivered to consumers. */
  readonly consumedEnd: number
  /** By the client's name. */
  readonly members: ReadonlyMap<string, Member>
  /** The offset at which the group continues, or undefined if nothing was committed. */
  readonly committedOffset: number | undefined
  /** The committed offset of each group. */
  readonly positions: ReadonlyMap<string, number>
  /** How often members began to process each record, and how often they finished, by its offset. */
  readonly begun: readonly number[]
  readonly finished: readonly number[]
  /** How often the ISR has shrunk so far. The next field counts the errors that producers received. */
  readonly isrShrinks: number
  readonly refusals: number
}

export const emptyPicture: Picture = {
  nodes: new Map(),
  controller: -1,
  replicas: new Map(),
  leader: -1,
  leaderEpoch: -1,
  isr: [],
  acknowledgedEnd: 0,
  consumedEnd: 0,
  members: new Map(),
  committedOffset: undefined,
  positions: new Map(),
  begun: [],
  finished: [],
  isrShrinks: 0,
  refusals: 0,
}

const newReplica = (node: number): Replica => ({
  node,
  role: 'none',
  epoch: -1,
  batches: [],
  startOffset: 0,
  endOffset: 0,
  highWatermark: 0,
  flushedEnd: 0,
  cleanedEnd: 0,
  segments: [0],
})

/** The picture after a change. */
export function changed(picture: Picture, change: Change): Picture {
  switch (change.kind) {
    case 'node': {
      const nodes = new Map(picture.nodes).set(change.node, change.state)
      const controller = change.state === 'down' && picture.controller === change.node ? -1 : picture.controller
      if (change.state !== 'down' || !picture.replicas.has(change.node)) return { ...picture, nodes, controller }
      return withReplica({ ...picture, nodes, controller }, change.node, () => ({ role: 'none' }))
    }
    case 'controller': {
      const { node, isActive } = change
      if (isActive) return { ...picture, controller: node }
      return picture.controller === node ? { ...picture, controller: -1 } : picture
    }
    case 'role':
      return withReplica(picture, change.node, () => ({ role: change.role, epoch: change.epoch }))
    case 'appended':
    case 'truncated':
    case 'start-moved':
    case 'flushed':
    case 'rolled':
      return withReplica(picture, change.node, (replica) => changedLog(replica, change))
    case 'compacted':
      return withReplica(picture, change.node, (replica) => compacted(replica, change))
    case 'removed':
      return { ...picture, replicas: new Map([...picture.replicas].filter(([node]) => node !== change.node)) }
    case 'watermark':
      return withReplica(picture, change.node, () => ({ highWatermark: change.offset }))
    case 'committed':
      return {
        ...picture,
        leader: change.leader,
        leaderEpoch: change.epoch,
        isr: change.isr,
        isrShrinks: picture.isrShrinks + (change.isr.length < picture.isr.length ? 1 : 0),
      }
    case 'acknowledged':
      return { ...picture, acknowledgedEnd: Math.max(picture.acknowledgedEnd, change.endOffset) }
    case 'consumed':
      return { ...picture, consumedEnd: Math.max(picture.consumedEnd, change.endOffset) }
    case 'refused':
      return { ...picture, refusals: picture.refusals + 1 }
    case 'member': {
      const { client, state } = change
      const group = change.group ?? picture.members.get(client)?.group
      return { ...picture, members: new Map(picture.members).set(client, { client, state, group, work: undefined }) }
    }
    case 'processing': {
      const { client, baseOffset, endOffset } = change
      const begun = raised(picture.begun, { baseOffset, endOffset })
      return withMember({ ...picture, begun }, client, { baseOffset, endOffset })
    }
    case 'processed': {
      const work = picture.members.get(change.client)?.work
      const finished = change.isWhole ? raised(picture.finished, work) : picture.finished
      return withMember({ ...picture, finished }, change.client, undefined)
    }
    case 'position':
      return {
        ...picture,
        committedOffset: change.offset,
        positions: new Map(picture.positions).set(change.group ?? '', change.offset),
      }
    case 'fault':
    case 'fenced':
    case 'act':
    case 'act-failed':
    case 'app':
    case 'send-failed':
    case 'commit-failed':
      return picture
  }
}

/** The leader's replica. If a partition has only one replica, that is returned even without a leader. */
export function leadingReplica({ leader, replicas }: Picture): Replica | undefined {
  return replicas.size === 1 ? [...replicas.values()][0] : replicas.get(leader)
}

export function recordsOf(log: Pick<Replica, 'batches'> | undefined): readonly StoredRecord[] {
  return log?.batches.flatMap(({ content }) => content?.records ?? []) ?? []
}

/** Offsets that the group has passed, and that no member has finished or is processing. */
export function skippedOffsets({ committedOffset = 0, finished, members }: Picture): readonly number[] {
  const inWork = [...members.values()].flatMap(({ work }) => work?.baseOffset ?? [])
  const passed = inWork.length > 0 ? Math.min(...inWork) : committedOffset
  return Array.from({ length: passed }, (_, offset) => offset).filter((offset) => !finished[offset])
}

type LogChange = Extract<Change, { kind: 'appended' | 'truncated' | 'start-moved' | 'flushed' | 'rolled' }>

function changedLog({ batches, highWatermark, flushedEnd, segments }: Replica, change: LogChange): Partial<Replica> {
  switch (change.kind) {
    case 'appended':
      return {
        // A replaced disk held a different log, so overlapping batches are dropped.
        batches: [...batches.filter(({ endOffset }) => endOffset <= change.batch.baseOffset), change.batch],
        endOffset: change.batch.endOffset,
      }
    case 'truncated':
      return {
        batches: batches.filter(({ endOffset }) => endOffset <= change.endOffset),
        endOffset: change.endOffset,
        highWatermark: Math.min(highWatermark, change.endOffset),
        flushedEnd: Math.min(flushedEnd, change.endOffset),
        segments: segments.filter((base) => base <= change.endOffset),
      }
    case 'start-moved':
      return {
        batches: batches.filter(({ endOffset }) => endOffset > change.startOffset),
        startOffset: change.startOffset,
        segments: segments.filter((_, index) => (segments[index + 1] ?? Number.POSITIVE_INFINITY) > change.startOffset),
      }
    case 'flushed':
      return { flushedEnd: change.endOffset }
    case 'rolled':
      return { segments: [...segments.filter((base) => base < change.baseOffset), change.baseOffset] }
  }
}

function compacted(
  log: Replica,
  { baseOffset, endOffset, kept }: Extract<Change, { kind: 'compacted' }>,
): Partial<Replica> {
  const isKept = ({ offset }: StoredRecord) => offset < baseOffset || offset >= endOffset || kept.includes(offset)
  return {
    batches: log.batches.map(({ content, ...batch }) =>
      content === undefined ? batch : { ...batch, content: { ...content, records: content.records.filter(isKept) } },
    ),
    cleanedEnd: Math.max(log.cleanedEnd, endOffset),
    segments: log.segments.filter((base) => base <= baseOffset || base >= endOffset),
  }
}

/** Increments the count of each offset in the range. */
function raised(counts: readonly number[], range: Member['work']): readonly number[] {
  if (range === undefined) return counts
  const { baseOffset, endOffset } = range
  return Array.from({ length: Math.max(counts.length, endOffset) }, (_, offset) => {
    return (counts[offset] ?? 0) + (offset >= baseOffset && offset < endOffset ? 1 : 0)
  })
}

function withMember(picture: Picture, client: string, work: Member['work']): Picture {
  const member = picture.members.get(client) ?? { client, state: 'reading' }
  return { ...picture, members: new Map(picture.members).set(client, { ...member, work }) }
}

function withReplica(picture: Picture, node: number, change: (replica: Replica) => Partial<Replica>): Picture {
  const replica = picture.replicas.get(node) ?? newReplica(node)
  return { ...picture, replicas: new Map(picture.replicas).set(node, { ...replica, ...change(replica) }) }
}
