/** What the invariants of the quorum say about batches of the metadata log. */

import { areSameBytes } from '../../../protocol/bytes.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { FetchRequest } from '../../../protocol/messages/01-fetch.ts'
import { METADATA_TOPIC_ID } from '../../../protocol/uuid.ts'
import { type Batch, batchAt } from '../../facts/batch.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import type { VoterSet } from '../../model/quorum/voter-sets.ts'

/** How long a quorum leader holds a fetch. */
export const FETCH_WAIT_US = 500_000

/** A violation at an offset of the metadata log. The first voter set has the offset −1, which is left out. */
export function atOffset(offset: number, message: string) {
  return { message, partition: METADATA_PARTITION, ...(offset >= 0 && { offset }) }
}

export function reportsCommitted(node: number, offset: number, epoch: number): string {
  return `node ${node} reports metadata offset ${offset} of epoch ${epoch} as committed`
}

/** Identifies a batch among all metadata logs, because an epoch has one leader. */
export function placeOf({ header }: Batch): string {
  return `${header.leaderEpoch}/${header.baseOffset}`
}

export function hasBatch(log: Replica, { header, bytes }: Batch): boolean {
  const held = log.batchAt(header.baseOffset)
  return held !== undefined && areSameBytes(held.bytes, bytes)
}

/** The entry of a fetch for the metadata log, if that is what it fetches. */
export function metadataFetchOf({ topics }: FetchRequest) {
  return topics[0]?.topicId === METADATA_TOPIC_ID ? topics[0].partitions[0] : undefined
}

export interface LogEnd {
  readonly epoch: number
  readonly endOffset: number
}

/** A log without batches has the epoch of the snapshot that it starts at. */
export function logEndOf(model: Model, node: number): LogEnd {
  const { batches, endOffset } = model.node(node).metadataLog
  const last = batches.at(-1) ?? batchAt(model.metadataBatches, endOffset - 1)
  return { epoch: last?.header.leaderEpoch ?? 0, endOffset }
}

/** Raft §5.4.1. */
export function isAsRecent(log: LogEnd, other: LogEnd): boolean {
  return log.epoch === other.epoch ? log.endOffset >= other.endOffset : log.epoch > other.epoch
}

export function isMajorityOf({ ids }: VoterSet, nodes: readonly number[]): boolean {
  return 2 * nodes.length > ids.length
}
