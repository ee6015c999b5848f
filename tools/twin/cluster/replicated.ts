/** Waits until replication has come to rest, so that both clusters are asked in the same state. */

import { setTimeout as pause } from 'node:timers/promises'
import { type Api, apis } from '../../../src/protocol/apis.ts'
import { SPECIAL_TIMESTAMP } from '../../../src/protocol/constants.ts'
import type { MetadataResponse } from '../../../src/protocol/messages/03-metadata.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import { BROKER_IDS } from './nodes.ts'

interface Cluster {
  readonly name: string
  topics(): Promise<MetadataResponse['topics']>
  ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
    to: number,
  ): Promise<Decoded<Response>>
}

/** With this replica id, followers serve ListOffsets too, and return their log end. */
const DEBUGGING = -2
const WAIT_MS_MAX = 30_000
/** Below `min.insync.replicas`, the high watermark stays behind the log end. */
const COMMIT_MS_MAX = 2000

/** @throws if a replica on a running broker stays out of sync. */
export async function replicated(cluster: Cluster): Promise<void> {
  for (const startMs = Date.now(); ; await pause(20)) {
    const lag = await firstLag(cluster, Date.now() < startMs + COMMIT_MS_MAX)
    if (lag === undefined) return
    if (Date.now() > startMs + WAIT_MS_MAX) throw new Error(`${cluster.name} does not replicate ${lag}`)
  }
}

async function firstLag(cluster: Cluster, awaitsCommit: boolean): Promise<string | undefined> {
  for (const { name, partitions } of await cluster.topics()) {
    for (const { partitionIndex, replicaNodes, isrNodes } of partitions) {
      const running = replicaNodes.filter((id) => BROKER_IDS.includes(id))
      const all = await Promise.all(running.map((id) => offsetsAt(cluster, id, name!, partitionIndex)))
      const areEqual = new Set(all.map((offsets) => JSON.stringify(offsets))).size === 1
      const isCommitted = all.every(({ end, highWatermark }) => end >= 0 && (highWatermark === end || !awaitsCommit))
      if (!areEqual || !isCommitted || isrNodes.length < running.length)
        return `${name}-${partitionIndex} on ${running}, with the ISR ${isrNodes}: ${JSON.stringify(all)}`
    }
  }
  return undefined
}

async function offsetsAt(cluster: Cluster, broker: number, name: string, partition: number) {
  const topics = [{ name, partitions: [{ partitionIndex: partition, timestamp: SPECIAL_TIMESTAMP.latest }] }]
  const listed = await cluster.ask(apis.listOffsets, 7, { replicaId: DEBUGGING, topics }, broker)
  const end = listed.topics[0]!.partitions[0]!.offset
  const atEnd = [{ topic: name, partitions: [{ partition, fetchOffset: end, partitionMaxBytes: 1 }] }]
  const { responses } = await cluster.ask(apis.fetch, 12, { maxWaitMs: 0, minBytes: 0, topics: atEnd }, broker)
  const { highWatermark, logStartOffset } = responses[0]!.partitions[0]!
  return { end, highWatermark, logStartOffset }
}
