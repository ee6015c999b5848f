/**
 * Reads a producer's markers from a log and sends them again, as a coordinator does that has missed the response or has been
 * replaced. No marker is invented, so each repeats a decision.
 */

import type { TopicPartition } from '../../../client/topic-partition.ts'
import { apis } from '../../../protocol/apis.ts'
import { readEndTxnMarker } from '../../../protocol/control-records.ts'
import { BATCH_HEADER_BYTES, batchBytes, readBatchHeader } from '../../../protocol/record-batch.ts'
import type { ClusterView, Request } from './cluster-view.ts'
import type { Write } from './raw-producer.ts'

const FETCH_BYTES = 4096
const WAITS_MS = [5, 40, 150]

/** Returns a request that repeats the marker after a write, or undefined if the log does not get one soon. */
export async function repeatedMarker(cluster: ClusterView, write: Write): Promise<Request<unknown> | undefined> {
  for (const waitMs of WAITS_MS) {
    await cluster.pause(waitMs)
    const request = repeatFirstIn(cluster, write, await fetchFrom(cluster, write, write.offset + 1, 'read_uncommitted'))
    if (request !== undefined) return request
  }
  return undefined
}

function repeatFirstIn(cluster: ClusterView, write: Write, records: Uint8Array): Request<unknown> | undefined {
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; at += batchBytes(records, at)) {
    const { producerId, producerEpoch, isControl, sizeBytes } = readBatchHeader(records, at)
    if (!isControl || producerId !== write.producerId || at + sizeBytes > records.length) continue
    const marker = readEndTxnMarker(records, at)
    if (marker === undefined) continue
    const repeated = {
      producerId,
      producerEpoch,
      transactionResult: !marker.isAborted,
      coordinatorEpoch: Math.max(-1, marker.coordinatorEpoch - cluster.pick(0, 0, 1)),
      transactionVersion: producerEpoch > write.producerEpoch ? 2 : 0,
      topics: [{ name: write.topic, partitionIndexes: [write.partition] }],
    }
    return cluster.request(write, apis.writeTxnMarkers, 2, { markers: [repeated] })
  }
  return undefined
}

/** Returns no bytes if the fetch fails. */
export async function fetchFrom(
  cluster: ClusterView,
  target: TopicPartition,
  fetchOffset: number,
  isolation: 'read_committed' | 'read_uncommitted',
): Promise<Uint8Array> {
  const { topic, partition } = target
  const response = await cluster.request(target, apis.fetch, 12, {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: FETCH_BYTES,
    isolationLevel: Number(isolation === 'read_committed'),
    topics: [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }] }],
  })()
  return response?.responses[0]?.partitions[0]?.records ?? new Uint8Array()
}
